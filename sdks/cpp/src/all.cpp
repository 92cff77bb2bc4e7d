// The whole SDK as one translation unit. Each separate one would spend seconds on the templates of nlohmann::json.
// Apps may compile this file with their own options, so it keeps to C++11, as the headers do.

#include "ibid/json.h"

#include "attachment.cpp"
#include "auth.cpp"
#include "callbacks.cpp"
#include "client.cpp"
#include "codec.cpp"
#include "config.cpp"
#include "device.cpp"
#include "ditto.cpp"
#include "error.cpp"
#include "logger.cpp"
#include "observer.cpp"
#include "presence.cpp"
#include "query.cpp"
#include "store.cpp"
#include "sync.cpp"
#include "timestamp.cpp"
#include "transport.cpp"

#if JSON_DIAGNOSTICS && defined(__GNUC__)
const char ditto::detail::with_JSON_DIAGNOSTICS_compile_the_source_that_the_guide_names = 0;
#endif
