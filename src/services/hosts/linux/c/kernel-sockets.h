#pragma once

#include "endpoints.h"
#include "thread.h"

void bind_in_kernel(Thread *, int copy, const SocketName *);
void connect_in_kernel(Thread *, int copy, const SocketName *);
void read_in_kernel(Thread *, int copy);
void write_in_kernel(Thread *, int copy);
