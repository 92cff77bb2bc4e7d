/// @file
/// The one header that an app includes. It also includes nlohmann::json, which is the type of all values.
#pragma once

#include "ibid/any.h"
#include "ibid/ditto.h"
#include "ibid/json.h"
#include "ibid/logger.h"
#include "ibid/timestamp.h"

/// @mainpage Ibid for C++
///
/// Begin with ditto::Ditto::open, and run statements on its ditto::Store. Failures are thrown as ditto::DittoError.
///
/// Any thread may call. Callbacks run on the SDK's threads, one at a time for each registration, and may call anything.
/// An exception that leaves a callback is logged.

/// The API of Ibid, under the names of Ditto's C++ SDK.
namespace ditto {}
