#pragma once
#include "base/system.h"

_Noreturn void freeze_serve(void);
