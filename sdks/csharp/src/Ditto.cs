using IbidSDK.Auth;
using IbidSDK.DiskUsage;
using IbidSDK.Platform;
using IbidSDK.Store;
using IbidSDK.Sync;
using IbidSDK.Transport;

namespace IbidSDK;

/// <summary>An open database. Any thread may use it and its parts.</summary>
/// <remarks>Without <see cref="Dispose"/>, it closes when it is collected. It is not collected while it syncs, or while a call is awaited.</remarks>
public sealed class Ditto : IDisposable, IAsyncDisposable
{
    private const int CallsVersion = 1;

    private readonly Client client;
    private readonly DittoConfig config;
    private readonly Lock transportGate = new();
    private readonly List<(Delegate Handler, Watch Watch)> conditionHandlers = [];

    private Ditto(Client client, DittoConfig config, string directory)
    {
        this.client = client;
        this.config = config;
        AbsolutePersistenceDirectory = directory;
        Store = new(client);
        Sync = new(client);
        Auth = config.Connect is DittoConfigConnect.Server ? new(client, this) : null;
        Presence = new(client);
        SmallPeerInfo = new(client);
        DiskUsage = new(client);
        Platform = new(client);
    }

    /// <summary>Reports the present condition of each transport to a new handler, and then each change.</summary>
    public event EventHandler<DittoTransportConditionChangedEventArgs>? DittoTransportConditionChanged
    {
        add
        {
            lock (conditionHandlers)
            {
                if (value is not null)
                {
                    conditionHandlers.Add((value, new Watch(client, "transports.observe").Start(change => value(this, new(change)))));
                }
            }
        }
        remove
        {
            lock (conditionHandlers)
            {
                if (conditionHandlers.FindLastIndex(added => added.Handler.Equals(value)) is >= 0 and int index)
                {
                    conditionHandlers[index].Watch.Cancel();
                    conditionHandlers.RemoveAt(index);
                }
            }
        }
    }

    /// <summary>The version of Ibid.</summary>
    public static string Version => Client.Process.Call("process.info").Get<string>("version");

    /// <summary>The parent of default and relative folders.</summary>
    public static string DefaultRootDirectory => Client.Process.Call("process.info").Get<string>("rootDirectory");

    /// <summary>A copy of the configuration with which the database was opened.</summary>
    public DittoConfig Config => config.Copy();

    /// <summary>The folder of the database.</summary>
    public string AbsolutePersistenceDirectory { get; }

    /// <summary>Statements, transactions, observers and attachments.</summary>
    public DittoStore Store { get; }

    /// <summary>Subscriptions, and the start and end of sync.</summary>
    public DittoSync Sync { get; }

    /// <summary>Logins, or null if the database has no server.</summary>
    public DittoAuthenticator? Auth { get; }

    /// <summary>The peers in reach.</summary>
    public DittoPresence Presence { get; }

    /// <summary>What this device reports about itself.</summary>
    public DittoSmallPeerInfo SmallPeerInfo { get; }

    /// <summary>The size of the folder.</summary>
    public DittoDiskUsage DiskUsage { get; }

    /// <summary>What a phone's host supplies: the power state, a discovery and radios.</summary>
    public DittoPlatform Platform { get; }

    /// <summary>Always true, because Ibid needs no licence.</summary>
    public bool Activated { get; } = true;

    /// <summary>The name of this device. Other peers see a new one after the next start of sync.</summary>
    public string DeviceName
    {
        get => client.Call("device.get").Get<string>("name");
        set => client.Call("device.set", ("name", value));
    }

    /// <summary>A copy of the transports' configuration. Changing the copy has no effect until it is assigned.</summary>
    public DittoTransportConfig TransportConfig
    {
        get => new DittoTransportConfig().Assign(client.Call("transports.get"));
        set => client.Call("transports.set", value.Encode());
    }

    /// <summary>Opens a database, and creates it if there is none.</summary>
    public static Ditto Open(DittoConfig? config = null)
    {
        config = config?.Copy() ?? DittoConfig.Default;
        var client = new Client();
        try
        {
            object? opened = client.Call(
                "database.open",
                ("callsVersion", CallsVersion),
                ("language", "C#"),
                ("databaseID", config.DatabaseId),
                ("directory", config.PersistenceDirectory),
                ("connect", config.Connect?.Encode()),
                ("encryptionKey", config.EncryptionKey),
                ("systemParameters", config.SystemParameters));
            return new Ditto(client, config, opened.Get<string>("directory"));
        }
        catch
        {
            client.Dispose();
            throw;
        }
    }

    /// <summary>Opens a database on another thread. The token cancels only an opening that has not begun.</summary>
    public static Task<Ditto> OpenAsync(DittoConfig? config = null, CancellationToken cancellationToken = default)
    {
        var copy = config?.Copy();
        return Task.Run(() => Open(copy), cancellationToken);
    }

    /// <summary>Deletes a closed database, if there is one. It fails if it finds work that the server lacks.</summary>
    public static void DeleteStore(DittoConfig config) => Client.Process.Call(
        "database.delete",
        ("databaseID", config.DatabaseId),
        ("directory", config.PersistenceDirectory),
        ("encryptionKey", config.EncryptionKey));

    /// <summary>Deletes a closed database even with undelivered work, which is then lost.</summary>
    public static void DiscardStore(DittoConfig config) => Client.Process.Call(
        "database.delete",
        ("databaseID", config.DatabaseId),
        ("directory", config.PersistenceDirectory),
        ("discardsUndelivered", true));

    /// <summary>Encrypts a closed database, or rotates its key. The configuration has the present key, if there is one.</summary>
    public static void ChangeEncryptionKey(DittoConfig config, byte[] newKey) => Client.Process.Call(
        "database.changeKey",
        ("databaseID", config.DatabaseId),
        ("directory", config.PersistenceDirectory),
        ("encryptionKey", config.EncryptionKey),
        ("newKey", newKey));

    /// <summary>Limits the native heap of all databases, from 32 MiB to 32 GiB. Call it before anything else. The default is 512 MiB.</summary>
    public static void SetHeapLimit(ulong bytes) => Native.SetHeapLimit(bytes);

    /// <summary>Accepts any token that is not blank, because Ibid needs no licence.</summary>
    public void SetOfflineOnlyLicenseToken(string licenseToken) => client.Call("device.setLicense", ("token", licenseToken));

    /// <summary>Changes the configuration of the transports, also while sync is active.</summary>
    public void UpdateTransportConfig(Action<DittoTransportConfigBuilder> configure)
    {
        lock (transportGate)
        {
            var builder = new DittoTransportConfigBuilder(TransportConfig);
            configure(builder);
            TransportConfig = builder;
        }
    }

    /// <summary>Closes the database, and returns once its folder is unlocked. Later calls fail with the code "store/closed".</summary>
    public void Dispose()
    {
        try
        {
            client.Dispose();
        }
        finally
        {
            Sync.AllowCollection();
        }
    }

    /// <summary>Closes the database on another thread.</summary>
    public ValueTask DisposeAsync() => new(Task.Run(Dispose));
}
