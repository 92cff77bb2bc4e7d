#include "ibid/logger.h"

#include "client.h"

#include <algorithm>
#include <cstdio>

namespace ditto {
namespace {

const char *const LEVELS[] = {"Error", "Warning", "Info", "Debug", "Verbose"};

constexpr std::size_t LOG_BACKLOG = 4096;

void send_line(LogLevel level, const std::string &message) {
    detail::Client::process().call("log.write", {{"level", detail::name_of(LEVELS, level)}, {"message", message}});
}

void write_line(LogLevel level, const std::string &message) noexcept {
    try {
        try {
            send_line(level, message);
        } catch (const DittoError &) {
            // The library accepts only UTF-8, and the text of an exception may have any encoding.
            std::string ascii = message;
            std::replace_if(
                ascii.begin(), ascii.end(), [](unsigned char byte) { return byte > 0x7f; }, '?');
            send_line(level, ascii);
        }
    } catch (const std::exception &failure) {
        std::fprintf(stderr, "%s (logging this failed: %s)\n", message.c_str(), failure.what());
    }
}

/// A failure goes to stderr, since a log line would call the callback again.
void pass_line(const Logger::Callback &callback, const detail::Json &line) {
    try {
        callback(detail::enum_from<LogLevel>(LEVELS, detail::text(line, "level")), detail::text(line, "message"));
    } catch (const std::exception &failure) {
        std::fprintf(stderr, "The log callback has thrown: %s\n", failure.what());
    } catch (...) {
        std::fputs("The log callback has thrown something that is no std::exception\n", stderr);
    }
}

} // namespace

void Logger::e(const std::string &message) noexcept { write_line(LogLevel::error, message); }

void Logger::w(const std::string &message) noexcept { write_line(LogLevel::warning, message); }

void Logger::i(const std::string &message) noexcept { write_line(LogLevel::info, message); }

void Logger::d(const std::string &message) noexcept { write_line(LogLevel::debug, message); }

void Logger::v(const std::string &message) noexcept { write_line(LogLevel::verbose, message); }

bool Logger::get_logging_enabled() { return detail::Client::process().call("log.get").at("isEnabled").get<bool>(); }

void Logger::set_logging_enabled(bool enabled) { detail::Client::process().call("log.set", {{"isEnabled", enabled}}); }

LogLevel Logger::get_minimum_log_level() {
    return detail::enum_from<LogLevel>(LEVELS, detail::text(detail::Client::process().call("log.get"), "minimumLevel"));
}

void Logger::set_minimum_log_level(LogLevel level) {
    detail::Client::process().call("log.set", {{"minimumLevel", detail::name_of(LEVELS, level)}});
}

void Logger::set_log_file(const std::string &path) { detail::Client::process().call("log.set", {{"file", path}}); }

void Logger::set_custom_log_cb(Callback callback) {
    detail::Listener listener("log observer", LOG_BACKLOG, nullptr);
    if (callback) {
        listener.on_event = [callback](detail::Json &line) { pass_line(callback, line); };
    }
    detail::Client::process().replace_watch("log.observe", std::move(listener));
}

std::future<std::uint64_t> Logger::export_to_file(const std::string &path) {
    const detail::BlockedSignals blocked;
    return std::async(std::launch::async, [path] {
        return detail::Client::process().call("log.export", {{"path", path}}).get<std::uint64_t>();
    });
}

} // namespace ditto
