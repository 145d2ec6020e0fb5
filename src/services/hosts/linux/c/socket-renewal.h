#pragma once

#include "sockets.h"
#include "thread.h"

void renew_socket(Thread *, int copy, Socket *);
