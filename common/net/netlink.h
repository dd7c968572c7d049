/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Requests to the kernel over any netlink protocol (netlink(7), RFC 3549).
 *
 * Start a request with netlink_begin(), add attributes with netlink_put(), and send it with
 * netlink_request_with_ack() (a change), netlink_query() (one object) or netlink_dump() (all
 * objects). Every wait ends with -ETIMEDOUT at the deadline passed to netlink_open().
 *
 * After an error the fault contains only the kernel's reason, such as "No such device"; the caller adds
 * context with fault_prepend(). Replies are untrusted: a message passed to a handler lies within the
 * received data, but its payload is not validated.
 */
#pragma once

#include <linux/netlink.h>
#include <stddef.h>
#include <stdint.h>

#include "base/attr.h"

struct deadline;
struct fault;
struct inet;

#define NETLINK_BUFFER_SIZE 32768 /* the kernel's maximum size of a dump datagram */

struct netlink {
	int fd;
	uint32_t sequence; /* sequence number of the most recent request */
	bool ext_ack_enabled;
	bool strict_check_enabled;	 /* see netlink_enable_dump_filter() */
	const struct deadline *deadline; /* borrowed; must stay valid while the socket is used */
	unsigned char *send_recv_buffer; /* owned */
};

#define NETLINK_INIT ((struct netlink){.fd = -1})

struct netlink_reply_handler {
	/* Handles one message. Returns 0, or -errno to abort the request with that error. */
	int (*on_message)(const struct nlmsghdr *message, void *data);

	/* Discards the messages received so far, because the dump restarts. May be NULL. */
	void (*on_dump_restart)(void *data);
	void *data;
};

/* Opens a NETLINK_ROUTE, NETLINK_SOCK_DIAG or NETLINK_GENERIC socket. Returns 0 or -errno. */
int netlink_open(struct netlink *netlink, int protocol, const struct deadline *deadline,
		 struct fault *fault);
void netlink_close(struct netlink *netlink);

/*
 * Starts a request in the socket's buffer, adding NLM_F_REQUEST to the flags. Returns its zeroed
 * protocol header (such as struct ifinfomsg), which is valid until the request is sent.
 */
void *netlink_begin(struct netlink *netlink, unsigned int type, unsigned int flags,
		    size_t header_size);

void *netlink_begin_in_buffer(struct netlink *netlink, struct nlmsghdr *message, unsigned int type,
			      unsigned int flags, size_t header_size);

struct nlmsghdr *netlink_current_request(const struct netlink *netlink);

/* Appends an attribute to a message whose buffer has room for it. Returns the attribute. */
struct nlattr *netlink_put(struct nlmsghdr *message, unsigned int type, size_t size,
			   const void *data);
void netlink_put_string(struct nlmsghdr *message, unsigned int type, const char *text);
#define NETLINK_PUT(message, type, kind, value)                                                    \
	netlink_put(message, type, sizeof(kind), (const kind[]){value})

/* Appends an address, unless its family is 0. Returns its prefix length, by default the full one. */
unsigned char netlink_put_inet_get_prefix(struct nlmsghdr *message, unsigned int type,
					  const struct inet *inet);

/* Appends an attribute that contains those that are appended until netlink_nest_end(). */
struct nlattr *netlink_nest_begin(struct nlmsghdr *message, unsigned int type);
void netlink_nest_end(struct nlmsghdr *message, struct nlattr *nest);

/* Sends the request and waits for the ACK. Returns 0, or the kernel's error as -errno. */
int netlink_request_with_ack(struct netlink *netlink, struct fault *fault);

/*
 * Like netlink_request_with_ack(), for a change that may already be in effect. `tolerated` is a 0-terminated
 * list of positive error numbers. Returns `outcome` for these, without setting the fault.
 */
int netlink_request_idempotent(struct netlink *netlink, const int *tolerated, int outcome,
			       struct fault *fault);

/* Sends the request and passes the single reply message to the handler. Returns 0 or -errno. */
int netlink_query(struct netlink *netlink, const struct netlink_reply_handler *handler,
		  struct fault *fault);

/*
 * Sends the request as a dump and passes each message to the handler. If the kernel's tables change
 * during the dump, retries until the deadline. Returns 0 or -errno.
 */
int netlink_dump(struct netlink *netlink, const struct netlink_reply_handler *handler,
		 struct fault *fault);

#define NETLINK_SKIP_ITEM 1

/* Collects the messages of a dump in an array. The caller sets the first three members. */
struct dump_collector {
	size_t item_size;
	/* Parses one message. Returns 0, NETLINK_SKIP_ITEM to omit it, or -errno. */
	int (*parse)(const struct nlmsghdr *message, const void *parse_arg, void *ret_item);
	const void *parse_arg;
	void *items; /* owned by the caller */
	size_t count;
};

/* Like netlink_dump(), into an array, which is empty after an error. */
int netlink_dump_array(struct netlink *netlink, struct dump_collector *array, struct fault *fault);

/*
 * Makes the kernel filter later dumps by the attributes of the request. Kernels before 4.20 return
 * everything, so callers must also filter the results.
 */
void netlink_enable_dump_filter(struct netlink *netlink);

/* Sends one datagram to the kernel. Returns 0 or -errno. */
int netlink_send(const struct netlink *netlink, const void *bytes, size_t length);

/* Waits for one datagram from the kernel and reads it into the buffer. Returns 0 or -errno. */
int netlink_receive(struct netlink *netlink, size_t *ret_length);

/* Sets the fault's category and message from an error number. Returns the error. */
int netlink_set_fault(struct fault *fault, int error);

enum netlink_progress {
	NETLINK_MORE,	   /* the reply continues in the next datagram */
	NETLINK_DONE,	   /* received the ACK or the end of the dump */
	NETLINK_DUMP_INTR, /* complete, but the dump is inconsistent */
};

/*
 * Parses one datagram, without I/O, skipping messages with another sequence number. *interrupted is
 * only ever set, never cleared. Returns an enum netlink_progress, the error in the reply, the handler's
 * error, or -EBADMSG for malformed data.
 */
int netlink_parse_reply(const void *bytes, size_t length, uint32_t sequence,
			const struct netlink_reply_handler *handler, bool *interrupted,
			struct fault *fault);

#define NLATTR_TYPE(attr) ((unsigned int)((attr)->nla_type & NLA_TYPE_MASK))
#define NLATTR_DATA(attr) ((void *)((attr) + 1))
#define NLATTR_DATA_SIZE(attr) ((attr)->nla_len - sizeof(struct nlattr))

/* The value of an integer attribute of up to 32 bits whose size was checked, or 0 if attr is NULL. */
#define NLATTR_GET(attr, kind) ((attr) ? *(const kind *)NLATTR_DATA(attr) : 0)

/* An iterator over the messages of a datagram, or the attributes of a message or nested attribute. */
struct netlink_iter {
	const void *next_item;
	size_t bytes_left;
};

/* Returns an iterator over the attributes. The message must contain its padded protocol header. */
struct netlink_iter netlink_attribute_iter(const struct nlmsghdr *message, size_t header_size);

/* These return the next item, or NULL at the end or if its length exceeds the remaining data. */
const struct nlmsghdr *netlink_next_message(struct netlink_iter *iter);
const struct nlattr *netlink_next_attribute(struct netlink_iter *iter);

/*
 * Indexes a message's attributes by type in ret_table[0..max], with NULL for absent ones. Types above
 * max are skipped, and the last duplicate wins. min_sizes[type] is the minimum payload size, not the
 * exact one, because kernel structs grow. Returns 0, or -EBADMSG if the header or an attribute is too
 * short.
 */
int netlink_parse_attrs(const struct nlmsghdr *message, size_t header_size,
			const unsigned short *min_sizes, unsigned int max,
			const struct nlattr **ret_table);

/* Like netlink_parse_attrs(), for the contents of a nested attribute. attr and min_sizes may be NULL. */
int netlink_parse_nested(const struct nlattr *attr, const unsigned short *min_sizes,
			 unsigned int max, const struct nlattr **ret_table);

/* Copies a string attribute, truncated to size and NUL-terminated. A NULL attribute yields "". */
void nlattr_string(const struct nlattr *attr, size_t size, char *ret_text);

/* Parses an address attribute, unless attr is NULL. Returns 0 or -EBADMSG. */
int nlattr_inet(const struct nlattr *attr, int family, struct inet *ret_inet);

/* Returns the value of a 32-bit attribute, or fallback if attr is NULL. */
uint32_t nlattr_u32(const struct nlattr *attr, uint32_t fallback);

#define AUTO_NETLINK CLEANUP(netlink_close)
