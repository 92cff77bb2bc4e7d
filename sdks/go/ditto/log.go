package ditto

import (
	"context"
	"fmt"
	"log"
	"log/slog"
	"runtime/debug"
	"slices"
	"strings"
	"sync/atomic"
)

// A LogLevel is the importance of a line of the log. A higher level has more lines.
type LogLevel int

// The levels of the log.
const (
	LogLevelError LogLevel = iota + 1
	LogLevelWarning
	LogLevelInfo
	LogLevelDebug
	LogLevelVerbose
)

var levelNames = []string{"Error", "Warning", "Info", "Debug", "Verbose"}

// String returns the name of the level, such as "Warning".
func (l LogLevel) String() string {
	if l < LogLevelError || l > LogLevelVerbose {
		return fmt.Sprintf("LogLevel(%d)", int(l))
	}
	return levelNames[l-LogLevelError]
}

func levelNamed(name string) LogLevel {
	return LogLevelError + LogLevel(slices.Index(levelNames, name))
}

type logSettings struct {
	IsEnabled    bool   `cbor:"isEnabled"`
	MinimumLevel string `cbor:"minimumLevel"`
}

// callLog runs a call of the log. A failure goes to Go's log, since the library's may be out of reach.
func callLog[T any](method string, arguments any) T {
	reply, err := callProcess[T](method, arguments)
	if err != nil {
		log.Printf("ibid: %s %v has failed: %v", method, arguments, err)
	}
	return reply
}

// IsLoggerEnabled reports whether lines go to stderr and to the callback.
func IsLoggerEnabled() bool {
	return callLog[logSettings]("log.get", nil).IsEnabled
}

// SetLoggerEnabled decides whether lines go to stderr and to the callback. The database's own log gets them anyway.
func SetLoggerEnabled(enabled bool) {
	callLog[any]("log.set", fields{"isEnabled": enabled})
}

// MinimumLogLevel returns the least important level that goes to stderr and to the callback.
func MinimumLogLevel() LogLevel {
	return levelNamed(callLog[logSettings]("log.get", nil).MinimumLevel)
}

// SetMinimumLogLevel sets the least important level that goes to stderr and to the callback. The default is Info.
func SetMinimumLogLevel(level LogLevel) {
	callLog[any]("log.set", fields{"minimumLevel": level.String()})
}

// SetLogFile makes a text file get the lines too. An empty path turns that off.
func SetLogFile(logFilePath string) error {
	return doInProcess("log.set", fields{"file": logFilePath})
}

// ExportLog writes the database's own log to a new file, as gzipped JSON lines, and returns the size of that file.
func ExportLog(path string) (uint64, error) {
	return callProcess[uint64]("log.export", fields{"path": path})
}

// IsEmojiLogLevelHeadingsEnabled reports false: Ibid always names a level by its word.
func IsEmojiLogLevelHeadingsEnabled() bool {
	return false
}

// SetEmojiLogLevelHeadingsEnabled only logs that Ibid has no such headings.
func SetEmojiLogLevelHeadingsEnabled(enabled bool) {
	if enabled {
		LogWarning("SetEmojiLogLevelHeadingsEnabled has no effect: Ibid names a level by its word")
	}
}

// The queues of the callback and of the slog.Logger belong to no database.
var callbackClient, slogClient atomic.Pointer[client]

// SetCustomLogCallback passes the lines of all databases to a callback, one at a time. A callback that is more than
// 1,024 lines behind misses some. Nil removes the callback, and ends its goroutines.
func SetCustomLogCallback(callback func(level LogLevel, message string)) {
	if err := replaceLogObserver(&callbackClient, callback); err != nil {
		log.Printf("ibid: setting the log callback has failed: %v", err)
	}
}

// slogLevels has the level of slog for each [LogLevel].
var slogLevels = []slog.Level{slog.LevelError, slog.LevelWarn, slog.LevelInfo, slog.LevelDebug, slog.LevelDebug - 4}

// SetLogger sends the lines that reach [MinimumLogLevel] to a logger in place of stderr, as [SetCustomLogCallback] would
// pass them. Verbose is 4 below slog.LevelDebug. Nil returns to stderr.
func SetLogger(logger *slog.Logger) error {
	var forward func(LogLevel, string)
	if logger != nil {
		forward = func(level LogLevel, message string) {
			logger.Log(context.Background(), slogLevels[level-LogLevelError], message)
		}
	}
	if err := replaceLogObserver(&slogClient, forward); err != nil {
		return err
	}
	return doInProcess("log.set", fields{"toStderr": logger == nil})
}

func replaceLogObserver(current *atomic.Pointer[client], callback func(LogLevel, string)) (err error) {
	var next *client
	if callback != nil {
		if next, err = observeLog(callback); err != nil {
			return err
		}
	}
	if former := current.Swap(next); former != nil {
		former.close()
	}
	return nil
}

func observeLog(callback func(LogLevel, string)) (*client, error) {
	c, err := newClient()
	if err != nil {
		return nil, err
	}
	observer := observe(c, "log.observe", keepMany, func(line struct{ Level, Message string }) {
		defer func() {
			// In the library's log, the panic would be another line for the callback.
			if value := recover(); value != nil {
				log.Printf("ibid: the log callback has panicked: %v\n%s", value, debug.Stack())
			}
		}()
		callback(levelNamed(line.Level), line.Message)
	})
	if err := observer.Err(); err != nil {
		c.close()
		return nil, err
	}
	return c, nil
}

func writeLog(level LogLevel, message string) {
	callLog[any]("log.write", fields{"level": level.String(), "message": strings.ToValidUTF8(message, "\uFFFD")})
}

// LogError writes a line at the level Error.
func LogError(message string) { writeLog(LogLevelError, message) }

// LogErrorF is like [LogError], and formats as fmt.Sprintf does.
func LogErrorF(format string, args ...any) { LogError(fmt.Sprintf(format, args...)) }

// LogWarning writes a line at the level Warning.
func LogWarning(message string) { writeLog(LogLevelWarning, message) }

// LogWarningF is like [LogWarning], and formats as fmt.Sprintf does.
func LogWarningF(format string, args ...any) { LogWarning(fmt.Sprintf(format, args...)) }

// LogInfo writes a line at the level Info.
func LogInfo(message string) { writeLog(LogLevelInfo, message) }

// LogInfoF is like [LogInfo], and formats as fmt.Sprintf does.
func LogInfoF(format string, args ...any) { LogInfo(fmt.Sprintf(format, args...)) }

// LogDebug writes a line at the level Debug.
func LogDebug(message string) { writeLog(LogLevelDebug, message) }

// LogDebugF is like [LogDebug], and formats as fmt.Sprintf does.
func LogDebugF(format string, args ...any) { LogDebug(fmt.Sprintf(format, args...)) }

// LogVerbose writes a line at the level Verbose.
func LogVerbose(message string) { writeLog(LogLevelVerbose, message) }

// LogVerboseF is like [LogVerbose], and formats as fmt.Sprintf does.
func LogVerboseF(format string, args ...any) { LogVerbose(fmt.Sprintf(format, args...)) }
