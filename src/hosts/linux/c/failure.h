#pragma once

_Noreturn void fail(const char *format, ...) __attribute__((format(printf, 1, 2)));
