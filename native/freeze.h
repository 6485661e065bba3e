#pragma once
#include "base/system.h"

[[noreturn]] void freeze_serve();
