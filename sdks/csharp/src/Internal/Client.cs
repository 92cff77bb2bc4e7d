using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace IbidSDK.Internal;

/// <summary>Gets the messages of one call. It runs on the dispatcher's thread, and so must neither block nor call the app.</summary>
internal interface IReceiver
{
    void Receive(Message message);
}

/// <summary>A queue of the library, and the thread that passes its messages to their receivers.</summary>
/// <remarks>
/// That thread refers to the client only weakly. So once the app has dropped all objects of a database, the collector takes the client with its
/// observers and their closures, and the lease closes the queue. A call that the app awaits keeps the client alive.
/// </remarks>
internal sealed class Client : IDisposable
{
    private static Client? process;

    private readonly ulong queue;
    private readonly Lease lease;
    private readonly Dictionary<ulong, IReceiver> receivers = [];
    private ulong lastId;

    public Client()
    {
        queue = Native.OpenQueue();
        lease = StartDispatcher(queue, new WeakReference<Client>(this));
    }

    /// <summary>The client for the calls that need no database.</summary>
    public static Client Process => LazyInitializer.EnsureInitialized(ref process, () => new Client());

    public ulong NewId() => Interlocked.Increment(ref lastId);

    /// <summary>Makes a request on this thread. It must not be one that waits for the write lock.</summary>
    public object? Call(string method, params ReadOnlySpan<(string, object?)> arguments)
    {
        var message = Native.Call(queue, method, CborWriter.EncodeRequest(method, arguments));
        GC.KeepAlive(this);
        return message.Status == Status.Reply ? message.Body : throw message.Failure;
    }

    /// <summary>Makes a request for which no thread waits.</summary>
    public ValueTask<object?> SendAsync(string method, CancellationToken cancellationToken, params ReadOnlySpan<(string, object?)> arguments)
    {
        cancellationToken.ThrowIfCancellationRequested();
        var request = CborWriter.EncodeRequest(method, arguments);
        var reply = new Reply();
        ulong id = NewId();
        Register(id, reply);
        var message = Native.Send(queue, id, method, request);
        if (message.Status == Status.Pending)
        {
            return AwaitAsync(id, reply, cancellationToken);
        }
        Unregister(id);
        reply.TrySetResult(null); // Dispose may be waiting for it.
        return message.Status == Status.Reply ? new(message.Body) : throw message.Failure;
    }

    /// <summary>Makes a request whose reply does not matter, without blocking.</summary>
    public void Post(string method, params (string, object?)[] arguments)
    {
        if (Native.Send(queue, NewId(), method, CborWriter.EncodeRequest(method, arguments)).Status == Status.Error)
        {
            // The queue may be full, and a blocking call needs no room in it.
            Callbacks.Run(() => Callbacks.Guard($"The call {method}", () => Call(method, arguments)));
        }
    }

    /// <summary>Starts a watch, and throws if the library rejects its arguments.</summary>
    public void Start(ulong id, IReceiver watch, string method, ReadOnlySpan<(string, object?)> arguments)
    {
        var request = CborWriter.EncodeRequest(method, arguments);
        Register(id, watch);
        var message = Native.Watch(queue, id, method, request);
        if (message.Status != Status.Pending)
        {
            Unregister(id);
            throw message.Failure;
        }
    }

    public void Cancel(ulong id)
    {
        if (Unregister(id))
        {
            Native.Cancel(queue, id);
        }
    }

    /// <summary>Returns the active watches, oldest first.</summary>
    public IEnumerable<Watch> Watches() => Receivers().OfType<Watch>().OrderBy(watch => watch.Id);

    /// <summary>Returns the public objects of one type that stand for active watches.</summary>
    public IReadOnlyList<T> Active<T>() => [.. Watches().Select(watch => watch.Owner).OfType<T>()];

    /// <summary>Closes the database, and returns once its folder is unlocked and each request has its outcome.</summary>
    public void Dispose()
    {
        try
        {
            Call("database.close");
            // Closing the queue would discard the replies to the last writes.
            foreach (Task reply in Receivers().OfType<Reply>().Select(reply => reply.Task))
            {
                reply.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing).GetAwaiter().GetResult();
            }
        }
        catch (DittoException closed) when (closed.Code == Errors.ClosedCode)
        {
            // An earlier Dispose has closed the queue.
        }
        finally
        {
            lease.Dispose();
            foreach (var receiver in Receivers(remove: true))
            {
                receiver.Receive(new Message(Status.Closed));
            }
        }
    }

    private static Lease StartDispatcher(ulong queue, WeakReference<Client> client)
    {
        var lease = new Lease(() => Native.CloseQueue(queue));
        var dispatcher = new Thread(() =>
        {
            while (DispatchNext(queue, client))
            {
            }
        });
        dispatcher.Name = "Ibid dispatcher";
        dispatcher.IsBackground = true;
        try
        {
            Callbacks.Prepare();
            dispatcher.UnsafeStart();
        }
        catch (Exception lack) when (lack is OutOfMemoryException or ThreadStartException)
        {
            lease.Dispose();
            throw Errors.Of("store/backend", "The process cannot start a thread. Raise its limit of threads, or try again", lack);
        }
        return lease;
    }

    // A frame of its own ensures that no reference to the client survives into the next wait.
    [MethodImpl(MethodImplOptions.NoInlining)]
    private static bool DispatchNext(ulong queue, WeakReference<Client> weak)
    {
        var message = Native.Next(queue, out ulong id);
        if (message.Status == Status.Closed || !weak.TryGetTarget(out var client))
        {
            return false;
        }
        IReceiver? receiver;
        lock (client.receivers)
        {
            if (client.receivers.TryGetValue(id, out receiver) && message.Status != Status.Event)
            {
                client.receivers.Remove(id);
            }
        }
        receiver?.Receive(message);
        return true;
    }

    private async ValueTask<object?> AwaitAsync(ulong id, Reply reply, CancellationToken cancellationToken)
    {
        using var root = new GCHandle<Client>(this);
        using var cancellation = cancellationToken.Register(() =>
        {
            if (Unregister(id))
            {
                Native.Cancel(queue, id);
                reply.TrySetCanceled(cancellationToken);
            }
        });
        return await reply.Task.ConfigureAwait(false);
    }

    private void Register(ulong id, IReceiver receiver)
    {
        lock (receivers)
        {
            receivers.Add(id, receiver);
        }
    }

    private bool Unregister(ulong id)
    {
        lock (receivers)
        {
            return receivers.Remove(id);
        }
    }

    private IReceiver[] Receivers(bool remove = false)
    {
        lock (receivers)
        {
            IReceiver[] all = [.. receivers.Values];
            if (remove)
            {
                receivers.Clear();
            }
            return all;
        }
    }

    private sealed class Reply() : TaskCompletionSource<object?>(TaskCreationOptions.RunContinuationsAsynchronously), IReceiver
    {
        public void Receive(Message message) => _ = message.Status == Status.Reply ? TrySetResult(message.Body) : TrySetException(message.Failure);
    }
}
