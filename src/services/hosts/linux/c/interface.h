#pragma once

#include "messages.h"

void open_interface(void);
void await_delivery(void);
void inject_packet(Message, const char *bytes);
