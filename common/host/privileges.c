// SPDX-License-Identifier: BSD-3-Clause

#include "host/privileges.h"

#include <errno.h>
#include <grp.h>
#include <linux/audit.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <pwd.h>
#include <stddef.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "base/attr.h"

#define CAPABILITY_MAX 63

#if defined(__x86_64__)
#define SECCOMP_ARCH AUDIT_ARCH_X86_64
#elif defined(__aarch64__)
#define SECCOMP_ARCH AUDIT_ARCH_AARCH64
#endif

static int privileges_limit_bounding_set(uint64_t capabilities)
{
	for (int i = 0; i <= CAPABILITY_MAX; i++) {
		const int present = prctl(PR_CAPBSET_READ, i);

		if (present < 0)
			break; /* past the kernel's last capability */
		if (!present || capabilities & CAP_BIT(i))
			continue;
		if (prctl(PR_CAPBSET_DROP, i) < 0)
			return errno == EPERM ? 0 : -errno;
	}
	return 0;
}

static int privileges_limit_capabilities(uint64_t capabilities)
{
	struct __user_cap_header_struct head = {.version = _LINUX_CAPABILITY_VERSION_3};
	struct __user_cap_data_struct data[_LINUX_CAPABILITY_U32S_3];

	if (syscall(SYS_capget, &head, data) < 0)
		return -errno;
	for (size_t i = 0; i < ARRAY_SIZE(data); i++) {
		data[i].permitted &= (uint32_t)(capabilities >> 32 * i);
		data[i].effective = data[i].permitted;
		data[i].inheritable = 0;
	}
	return syscall(SYS_capset, &head, data) < 0 ? -errno : 0;
}

/* A denylist, because new library releases use new system calls and must keep working. */
static int privileges_install_seccomp(void)
{
#ifdef SECCOMP_ARCH
#define DENY_SYSCALL(name) BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_##name, 0, 1), RETURN_EPERM
#define RETURN_EPERM BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ERRNO | EPERM)
	static const struct sock_filter filter[] = {
		BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, arch)),
		BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SECCOMP_ARCH, 1, 0),
		RETURN_EPERM,
		BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, nr)),
		/* Deny the x32 ABI. No other architecture has system call numbers this high. */
		BPF_JUMP(BPF_JMP | BPF_JGE | BPF_K, 0x40000000, 0, 1),
		RETURN_EPERM,
		DENY_SYSCALL(execve),
		DENY_SYSCALL(execveat),
		DENY_SYSCALL(ptrace),
		DENY_SYSCALL(process_vm_readv),
		DENY_SYSCALL(process_vm_writev),
		DENY_SYSCALL(pidfd_getfd),
		DENY_SYSCALL(io_uring_setup),
		DENY_SYSCALL(bpf),
		DENY_SYSCALL(perf_event_open),
		DENY_SYSCALL(userfaultfd),
		DENY_SYSCALL(add_key),
		DENY_SYSCALL(request_key),
		DENY_SYSCALL(keyctl),
		DENY_SYSCALL(unshare),
		DENY_SYSCALL(setns),
		DENY_SYSCALL(mount),
		DENY_SYSCALL(umount2),
		DENY_SYSCALL(chroot),
		DENY_SYSCALL(open_by_handle_at),
		BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW),
	};
	const struct sock_fprog program = {.len = ARRAY_SIZE(filter),
					   .filter = (struct sock_filter *)(uintptr_t)filter};

	/* EINVAL: the kernel does not support seccomp filters. */
	if (prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &program) < 0 && errno != EINVAL)
		return -errno;
#endif
	return 0;
}

int privileges_limit(const struct privileges *max_privileges)
{
	int r = privileges_limit_bounding_set(max_privileges->capabilities);

	if (!r)
		r = privileges_limit_capabilities(max_privileges->capabilities);
	if (!r && (max_privileges->no_new_privs || max_privileges->use_seccomp_filter) &&
	    prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) < 0)
		r = -errno;
	return r || !max_privileges->use_seccomp_filter ? r : privileges_install_seccomp();
}

int privileges_set_ids(uid_t user, gid_t group, const gid_t *groups, size_t group_count)
{
	if (setgroups(group_count, groups) < 0 || setresgid(group, group, group) < 0)
		return -errno;
	return setresuid(user, user, user) < 0 ? -errno : 0;
}

int privileges_drop_to_user(const char *user, const char *fallback_user,
			    const struct privileges *max_privileges)
{
	int r = 0;

	if (!geteuid()) {
		const struct passwd *entry = getpwnam(user) ?: getpwnam(fallback_user);

		if (!entry)
			return -ENOENT;
		/* This needs CAP_SETPCAP, so it comes first. */
		r = privileges_limit_bounding_set(max_privileges->capabilities);
		if (!r && prctl(PR_SET_KEEPCAPS, 1) < 0)
			r = -errno;
		if (!r)
			r = privileges_set_ids(entry->pw_uid, entry->pw_gid, &entry->pw_gid, 1);
	}
	if (!r)
		r = privileges_limit(max_privileges);
	if (!r && prctl(PR_SET_DUMPABLE, 0, 0, 0, 0) < 0)
		r = -errno;
	return r;
}
