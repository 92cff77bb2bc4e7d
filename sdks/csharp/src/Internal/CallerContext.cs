namespace IbidSDK.Internal;

/// <summary>Where the app has made a call, such as the thread of its user interface. Create it on that thread.</summary>
internal sealed class CallerContext
{
    /// <summary>The checks after which even a thread that seems to run counts as blocked, since it may spin or wait in native code.</summary>
    private const int ChecksMax = 50;

    private readonly Thread thread = Thread.CurrentThread;
    private readonly TaskScheduler scheduler = TaskScheduler.Current;
    private readonly TaskCreationOptions options = TaskCreationOptions.DenyChildAttach;
    private bool isClaimed;

    public CallerContext()
    {
        if (SynchronizationContext.Current is { } context && context.GetType() != typeof(SynchronizationContext))
        {
            scheduler = TaskScheduler.FromCurrentSynchronizationContext();
            options |= TaskCreationOptions.HideScheduler;
        }
    }

    /// <summary>The time between checks. An idle thread takes the work sooner, so one that still waits then is blocked. Tests change it.</summary>
    public static TimeSpan Patience { get; set; } = TimeSpan.FromMilliseconds(200);

    /// <summary>Starts the app's work in the context. If the caller's thread is blocked, perhaps on this very work, it starts on the pool instead.</summary>
    public Task<T> RunAsync<T>(Func<Task<T>> work, CancellationToken cancellationToken) =>
        scheduler == TaskScheduler.Default ? work() : PostAsync(work, cancellationToken);

    private async Task<T> PostAsync<T>(Func<Task<T>> work, CancellationToken cancellationToken)
    {
        var posted = Task.Factory.StartNew(() => Claim() ? work() : null, CancellationToken.None, options, scheduler);
        for (int checks = 1; !Volatile.Read(ref isClaimed); checks++)
        {
            await ((Task)posted).WaitAsync(Patience, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            bool isBlocked = checks == ChecksMax || thread.ThreadState.HasFlag(ThreadState.WaitSleepJoin);
            if ((isBlocked || cancellationToken.IsCancellationRequested) && Claim())
            {
                cancellationToken.ThrowIfCancellationRequested();
                Warnings.LogOnce("The scope of a transaction starts on another thread, because its caller's thread is blocked. Await the transaction");
                return await Task.Run(work, cancellationToken).ConfigureAwait(false);
            }
        }
        var started = await posted.ConfigureAwait(false);
        return await started!.ConfigureAwait(false);
    }

    private bool Claim() => !Interlocked.Exchange(ref isClaimed, true);
}
