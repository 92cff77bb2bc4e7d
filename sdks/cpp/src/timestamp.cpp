#include "ibid/timestamp.h"

#include "ibid/error.h"

#include <cstdint>
#include <cstdlib>
#include <string>

namespace ditto {
namespace {

/// Like duration_cast, but also rounds down before 1970.
template <class Unit, class Duration> Unit round_down(Duration duration) {
    const auto whole = std::chrono::duration_cast<Unit>(duration);
    return whole > duration ? whole - Unit(1) : whole;
}

using Days = std::chrono::duration<std::int64_t, std::ratio<86400>>;

/// Returns the time from 1970 to the first of a month. The calendar of Windows' C library lacks the years before 1970.
Days start_of_month(int year, int month) {
    // Years begin in March here, so that a leap day is the last of its year. 400 more years keep the number positive.
    const int years = 400 + (month > 2 ? year : year - 1);
    const int months = (month + 9) % 12;
    const int days_until_1970 = 865565;
    return Days(years * 365 + years / 4 - years / 100 + years / 400 + (153 * months + 2) / 5 - days_until_1970);
}

std::string padded(std::int64_t number, std::size_t width) {
    const std::string digits = std::to_string(number);
    return std::string(width - digits.size(), '0') + digits;
}

/// Returns the text of the timestamp, or an empty string if its year does not have four digits.
std::string timestamp_text(const Timestamp &timestamp) {
    const auto time = timestamp.time.time_since_epoch();
    if (time < start_of_month(0, 1) || time >= start_of_month(10000, 1)) {
        return {};
    }
    const Days days = round_down<Days>(time);
    // 400 years have 146,097 days, so the estimate is the year or slightly later.
    int year = static_cast<int>(1971 + days.count() * 400 / 146097);
    while (start_of_month(year, 1) > days) {
        year--;
    }
    int month = 12;
    while (start_of_month(year, month) > days) {
        month--;
    }
    const std::int64_t day = (days - start_of_month(year, month)).count() + 1;
    const std::int64_t ms = (time - days).count();
    return padded(year, 4) + '-' + padded(month, 2) + '-' + padded(day, 2) + 'T' + padded(ms / 3600000, 2) + ':' +
           padded(ms / 60000 % 60, 2) + ':' + padded(ms / 1000 % 60, 2) + '.' + padded(ms % 1000, 3) + 'Z';
}

} // namespace

Timestamp Timestamp::now() { return truncate(std::chrono::system_clock::now()); }

Timestamp Timestamp::truncate(std::chrono::system_clock::time_point instant) {
    return {decltype(time)(round_down<std::chrono::milliseconds>(instant.time_since_epoch()))};
}

void to_json(nlohmann::json &value, const Timestamp &timestamp) {
    const std::string text = timestamp_text(timestamp);
    if (text.empty()) {
        throw DittoError("Cannot encode a timestamp that is not in the years 0 to 9999", "query/arguments-invalid");
    }
    value = text;
}

void from_json(const nlohmann::json &value, Timestamp &timestamp) {
    std::string text = value.is_string() ? value.get<std::string>() : std::string();
    if (text.size() == 20) {
        text.insert(19, ".000");
    }
    const auto part = [&text](std::size_t start, std::size_t digits) {
        return start < text.size() ? std::atoi(text.substr(start, digits).c_str()) : 0;
    };
    const Days days = start_of_month(part(0, 4), part(5, 2)) + Days(part(8, 2) - 1);
    const std::chrono::seconds seconds((part(11, 2) * 60 + part(14, 2)) * 60 + part(17, 2));
    const Timestamp read{decltype(Timestamp::time)(days + seconds + std::chrono::milliseconds(part(20, 3)))};
    // Writing the time again reveals another form, and a day that does not exist.
    if (text.empty() || timestamp_text(read) != text) {
        throw DittoError(value.dump() + " is not a time like 2026-03-15T10:30:45.120Z", "validation/type-mismatch");
    }
    timestamp = read;
}

} // namespace ditto
