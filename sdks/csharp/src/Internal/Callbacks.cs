using System.Runtime.CompilerServices;
using IbidSDK.Logging;

namespace IbidSDK.Internal;

/// <summary>
/// Runs the app's callbacks. They may block, so they get threads of their own: .NET's pool would let them delay each other and every await.
/// A watch has one job at a time, which bounds the threads.
/// </summary>
internal static class Callbacks
{
    private static readonly TimeSpan IdleLifetime = TimeSpan.FromSeconds(10);
    private static readonly Queue<Action> Jobs = [];

    /// <summary>The threads that are waiting or starting. There is at least one whenever a job is queued, unless the process lacks threads.</summary>
    private static int idleThreads;

    private static bool hasLastingThread;

    /// <summary>Starts the one thread that never ends, so that jobs also run while the process cannot start another.</summary>
    public static void Prepare()
    {
        lock (Jobs)
        {
            if (!hasLastingThread)
            {
                StartThread(Timeout.InfiniteTimeSpan);
                hasLastingThread = true;
            }
        }
    }

    public static void Run(Action job)
    {
        lock (Jobs)
        {
            Jobs.Enqueue(job);
            WakeThread();
        }
    }

    /// <summary>Runs a callback, and returns false if it has thrown, which is logged.</summary>
    public static bool Guard(string name, Action callback)
    {
        try
        {
            callback();
            return true;
        }
        catch (Exception failure)
        {
            Report(name, failure);
            return false;
        }
    }

    /// <summary>Runs an asynchronous callback, logs its failure, and then does what follows it in either case.</summary>
    public static async Task GuardAsync(string name, Func<Task> callback, Action afterwards)
    {
        try
        {
            await callback().ConfigureAwait(false);
        }
        catch (Exception failure)
        {
            Report(name, failure);
        }
        afterwards();
    }

    /// <summary>Logs a failure that has no caller to go to. That the database has closed is no news to the app.</summary>
    public static void Report(string name, Exception failure)
    {
        if (failure is not DittoException { Code: Errors.ClosedCode })
        {
            DittoLogger.LogError($"{name} failed: {failure}");
        }
    }

    private static void WakeThread()
    {
        try
        {
            if (idleThreads == 0)
            {
                StartThread(IdleLifetime);
            }
        }
        catch (Exception lack) when (lack is OutOfMemoryException or ThreadStartException)
        {
            // The job stays queued until a busy thread is done, or until the next job starts a thread.
        }
        Monitor.Pulse(Jobs);
    }

    private static void StartThread(TimeSpan idleLifetime)
    {
        new Thread(() => Work(idleLifetime)) { Name = "Ibid callbacks", IsBackground = true }.UnsafeStart();
        idleThreads++;
    }

    private static void Work(TimeSpan idleLifetime)
    {
        while (RunNext(idleLifetime))
        {
        }
    }

    // A frame of its own ensures that a waiting thread does not keep its last job alive.
    [MethodImpl(MethodImplOptions.NoInlining)]
    private static bool RunNext(TimeSpan idleLifetime)
    {
        Action? job;
        lock (Jobs)
        {
            while (Jobs.Count == 0 && Monitor.Wait(Jobs, idleLifetime))
            {
            }
            idleThreads--;
            if (!Jobs.TryDequeue(out job))
            {
                return false;
            }
            if (Jobs.Count > 0)
            {
                WakeThread();
            }
        }
        job();
        lock (Jobs)
        {
            idleThreads++;
        }
        return true;
    }
}
