# SPDX-License-Identifier: BSD-3-Clause
# shellcheck shell=bash
#
# Deploys both sides in one test cluster: the README's site on n1 to n3, and the single server on n4. Each side serves
# WordPress as site.example and MediaWiki as wiki.example, with the same paths, so that an event can treat them alike.
# In a site of two nodes, n3 is the quorum device.

readonly single_server=n4 source_address=192.0.2.10 visitors_address=192.0.2.11 database_address=192.0.2.20
readonly owner_password=lab-owner-password
readonly apt_install='apt-get -o DPkg::Lock::Timeout=100 install -y --no-install-recommends'

# The page is the one that the packages under test have installed.
follow_wordpress_page()
{
	local text node

	on n1 cat "$installed_recipes/web-cluster/wordpress.md" >"$work/wordpress.md"
	runbook "$work/wordpress.md"
	for text in "apt-get install" config-default.php; do
		for node in "${nodes[@]}"; do
			step "$node" "$text"
		done
	done
	need "the content has a source" node_of address
	step "$REPLY" wordpress.conf
}

# wiki_server_block CERTIFICATE [SOURCE]: with SOURCE, requests that may write are proxied to that address.
wiki_server_block()
{
	local proxy=

	[[ -z ${2:-} ]] || proxy="if (\$wiki_request !~ \"^$2 | (GET|HEAD)\$\") { proxy_pass https://$2\$request_uri; }"
	cat <<-END

		server {
		    listen 443 ssl;
		    server_name wiki.example;
		    ssl_certificate $1;
		    ssl_certificate_key $1;
		    root /var/lib/mediawiki;
		    index index.php;
		    set \$wiki_request "\$server_addr \$request_method";
		    proxy_set_header Host \$http_host;

		    location ~ \.php\$ {
		        $proxy
		        include snippets/fastcgi-php.conf;
		        fastcgi_pass unix:/run/php/php-fpm.sock;
		    }
		}
	END
}

# install_wiki DATABASE_HOST PASSWORD_FILE NODE...: runs MediaWiki's installer on the first node.
install_wiki()
{
	local node

	on "$3" php /usr/share/mediawiki/maintenance/run.php install --dbserver "$1" --dbname wiki --dbuser wiki \
		--dbpassfile "$2" --server https://wiki.example --scriptpath '' --skins Vector --confpath /root \
		--pass "$owner_password" Wiki admin || return
	on "$3" cat /root/LocalSettings.php - >"$work/LocalSettings.$3" <<-'END' || return
		// All editors have the client's address.
		$wgGroupPermissions['*']['noratelimit'] = true;
	END
	for node in "${@:3}"; do
		on "$node" install -m 640 -g www-data /dev/stdin /etc/mediawiki/LocalSettings.php <"$work/LocalSettings.$3" || return
	done
}

# Follows the advice of `quorate check` about the only table of both applications that does not use InnoDB.
convert_search_index()
{
	on "$1" mariadb -e 'ALTER TABLE wiki.searchindex ENGINE=InnoDB'
}

deploy_single_server()
{
	on "$single_server" sh -c 'cat >/root/install' <"$here/single-server" &&
		on "$single_server" bash /root/install </dev/null &&
		install_wiki localhost /etc/wordpress/db.secret "$single_server" &&
		convert_search_index "$single_server" &&
		wiki_server_block /etc/nginx/site.pem | on "$single_server" sh -c 'cat >>/srv/site/site.conf && systemctl reload nginx'
}

load_site_conf()
{
	on "$1" /usr/libexec/quorate/join-conf /etc/nginx/conf.d/site.conf 'nginx -t' 'nginx -s reload' /srv/site/site.conf
}

add_wiki_to_cluster()
{
	local source

	node_of address && source=$REPLY &&
		on_every_node sh -c "$apt_install mediawiki" &&
		install_wiki "$database_address" /etc/quorate/db-wiki.secret "${nodes[@]}" &&
		node_of database && convert_search_index "$REPLY" &&
		wiki_server_block /etc/quorate/site.pem "$source_address" | on "$source" sh -c 'cat >>/srv/site/site.conf' &&
		eventually 30 load_site_conf "$source"
}

single_server_is_deployed()
{
	wait "$1" || ! cat "$work/single-server.log"
}

# Gives the client a route to the visitors' address through each node; see browser.py.
add_routes()
{
	local number

	for number in 1 2 3; do
		echo "route add $visitors_address via 192.0.2.$number table 10$number"
		echo "rule add fwmark $number table 10$number"
	done | lab client -- ip -batch -
}

# Changes the README's inventory as ansible/inventories/quorum-device.yml shows.
make_n3_the_quorum_device()
{
	set_host n3 null
	set_variable quorate_quorum_device '"arbiter"'
	echo 'ungrouped: {hosts: {arbiter: {ansible_host: 192.0.2.3, ansible_user: root}}}' >>"$inventory"
}

# The controller needs access to the quorum device too.
controller_up_for_all_machines()
{
	local nodes=("${machines[@]}")

	controller_up
}

deploy()
{
	local job

	deploy_single_server &>"$work/single-server.log" &
	job=$!
	need "the client has a route through each node" add_routes
	controller_up_for_all_machines
	((${#nodes[@]} == 3)) || make_n3_the_quorum_device
	set_variable quorate_databases '["site", "wiki"]'
	need "site.yml succeeds" playbook site.yml
	follow_wordpress_page
	need "MediaWiki is added to the cluster" add_wiki_to_cluster
	need "the single server is deployed" single_server_is_deployed "$job"
}
