// The code that all reading and writing calls share.
#pragma once

#include "arguments.h"
#include "thread.h"

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/socket.h>

// The calls that read have the same arguments.
PROTOTYPE(pwritev2, int fd, Address iov, unsigned iovcnt, off_t offset, off_t offset_high, int flags);
PROTOTYPE(sendto, int sockfd, Address buf, size_t len, int flags, Address dest_addr, Address addrlen);
PROTOTYPE(sendmsg, int sockfd, Address msg, int flags);
PROTOTYPE(recvmmsg, int sockfd, Address msgvec, unsigned vlen, int flags, Address timeout);
PROTOTYPE(sendfile, int out_fd, int in_fd, Address offset, size_t count);

static inline size_t smaller(size_t a, size_t b) { return a < b ? a : b; }

static inline size_t larger(size_t a, size_t b) { return a > b ? a : b; }

int vector_flags(const Thread *);
struct msghdr message_at(const Thread *, Address, int flags);
struct msghdr as_message(const Thread *);
size_t length_of(const struct msghdr *);
bool peek_data(const Thread *, const struct msghdr *, size_t offset, void *to, size_t length);
bool poke_data(const Thread *, const struct msghdr *, size_t offset, const void *from, size_t length);
Deadline transfer_deadline(const struct msghdr *, int copy, int option);
void wait_on_socket(Thread *, Wait, int copy, short events);
void give_up(Thread *, Outcome, bool has_executed);
