using System.Collections.Concurrent;
using IbidSDK.Logging;

namespace IbidSDK.Internal;

/// <summary>Logs warnings that each statement of a loop would repeat.</summary>
internal static class Warnings
{
    /// <summary>Bounds <see cref="Logged"/>, which starts anew when it is full.</summary>
    private const int LoggedMax = 256;

    private static readonly ConcurrentDictionary<string, bool> Logged = new();

    public static void LogOnce(string warning)
    {
        if (!Logged.TryAdd(warning, true))
        {
            return;
        }
        if (Logged.Count > LoggedMax)
        {
            Logged.Clear();
        }
        DittoLogger.Log(DittoLogLevel.Warning, warning);
    }
}
