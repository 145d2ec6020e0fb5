#pragma once

_Noreturn void run_session(void);
_Noreturn void end_session(void);
