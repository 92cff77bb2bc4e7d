using System.Text.Json;
using IbidSDK.DiskUsage;
using IbidSDK.Internal;
using IbidSDK.Logging;
using IbidSDK.Transport;

namespace IbidSDK.Tests;

internal sealed class DeviceTests : Fixture
{
    public static void A_new_transport_configuration_has_the_defaults_of_the_library() =>
        Equal(DittoJson.ToJson(Client.Process.Call("transports.defaults")!), DittoJson.ToJson(new DittoTransportConfig().Encode().ToDictionary()));

    public static async Task The_constants_and_the_heap_limit_are_those_of_the_library()
    {
        object? info = Client.Process.Call("process.info");
        Equal(info.Get<string>("defaultDatabaseID"), DittoConfig.Default.DatabaseId);
        Equal(info.Get<string>("developmentProvider"), Auth.DittoAuthenticationProvider.Development.Name);
        Check(Ditto.Version.Contains('.') && Path.IsPathRooted(Ditto.DefaultRootDirectory));
        await Throws<DittoException>(() => Task.Run(() => Ditto.SetHeapLimit(1)), "heap");
    }

    public async Task Each_transport_setting_reaches_the_library_and_returns()
    {
        var config = new DittoTransportConfig
        {
            PeerToPeer =
            {
                BluetoothLE = { AdvertisementPower = DittoAdvertisementLevel.VeryLow, AdvertisementInterval = DittoAdvertisementLevel.Low, MtuRequest = 100 },
                Lan = { MdnsEnabled = false, MulticastEnabled = false },
            },
            Connect = { TcpServers = ["127.0.0.1:1"], WebsocketUrls = ["ws://127.0.0.1:2"], RetryInterval = TimeSpan.FromSeconds(7) },
            Listen =
            {
                Tcp = { Enabled = true, InterfaceIp = "127.0.0.1", Port = 3 },
                Http = { Enabled = true, InterfaceIp = "127.0.0.2", Port = 4, WebsocketSync = true, TlsKeyPath = "k", TlsCertificatePath = "c" },
            },
            Global = { SyncGroup = uint.MaxValue, RoutingHint = 5 },
        };
        config.EnableAllPeerToPeer();
        Database.TransportConfig = config;
        await Fails("validation/invalid", () => Database.UpdateTransportConfig(edited => edited.Listen.Tcp.Port = 65536));
        Equal(JsonSerializer.Serialize(config), JsonSerializer.Serialize(Database.TransportConfig));
    }

    public async Task A_handler_decides_connections_and_its_failure_denies_them()
    {
        int port = int.Parse(Environment.GetEnvironmentVariable("IBID_TEST_PORT")!, null);
        var requests = new Inbox<DittoConnectionRequest>();
        var conditions = new Inbox<DittoTransportConditionChangedEventArgs>();
        int calls = 0;
        Database.Presence.ConnectionRequestHandler = request =>
        {
            requests.Add(request);
            return ++calls == 1 ? throw new InvalidOperationException("the app's fault") : Task.FromResult(DittoConnectionRequestAuthorization.Allow);
        };
        Database.DittoTransportConditionChanged += (_, change) => conditions.Add(change);
        Database.UpdateTransportConfig(config => config.Listen.Tcp = new() { Enabled = true, InterfaceIp = "127.0.0.1", Port = port });
        Database.Sync.RegisterSubscription("SELECT * FROM cars");
        Database.Sync.Start();
        await conditions.Next(change => change is { Source: DittoConditionSource.Tcp, Condition: DittoTransportCondition.Ok });

        var till = Open("till");
        var connections = new Inbox<bool>();
        till.Presence.SetPeerMetadataJsonString("""{"lane":4}""");
        till.UpdateTransportConfig(config => config.Connect = new() { TcpServers = [$"127.0.0.1:{port}"], RetryInterval = TimeSpan.FromSeconds(0.1) });
        till.Sync.ObserveConnection((isConnected, _) => connections.Add(isConnected));
        till.Sync.Start();
        await till.Sync.WhenSyncedAsync((await Insert(new { _id = 1 }, till.Store)).CommitID!.Value, Database.Presence.Graph.LocalPeer.PeerKey);

        Check(calls >= 2);
        var first = await requests.Next();
        Equal((till.Presence.Graph.LocalPeer.PeerKey, 4L), (first.PeerKey, (long)first.PeerMetadata["lane"]));
        await connections.Next(isConnected => isConnected);
        await Until(() => Database.Presence.Graph.GetAllConnectionsByID().Values.Any(link => link.ConnectionType == DittoConnectionType.AccessPoint));
        var local = till.Presence.Graph.LocalPeer;
        var connection = Database.Presence.Graph.LocalPeer.Connections[0];
        Equal((local.PeerKey, local.PeerKey, local.DittoSdkVersion), (first.PeerKeyString, local.PeerKeyString, local.DittoSDKVersion));
        Equal((connection.PeerKey1, connection.PeerKey2), (connection.PeerKeyString1, connection.PeerKeyString2));
        Check(connection.ApproximateDistanceInMeters is null);
        till.Sync.Reconnect();
    }

    public async Task A_device_describes_itself()
    {
        Database.DeviceName = "Till 🍰";
        Database.SetOfflineOnlyLicenseToken("any");
        Database.SmallPeerInfo.SetMetadata(new() { ["lane"] = 4 });
        Database.SmallPeerInfo.SyncScope = DittoSmallPeerInfoSyncScope.LocalPeerOnly;
        Database.SmallPeerInfo.IsEnabled = false;
        Check(Database is { DeviceName: "Till 🍰", Auth: null });
        Check(Database.SmallPeerInfo is { MetadataJsonString: """{"lane":4}""", SyncScope: DittoSmallPeerInfoSyncScope.LocalPeerOnly, IsEnabled: false });
        await Fails("presence/metadata-too-large", () => Database.Presence.SetPeerMetadata(new() { ["text"] = new string('x', 4096) }));

        var usage = new Inbox<DittoDiskUsageItem>();
        using var observer = Database.DiskUsage.Observe(usage.Add);
        Check(await usage.Next() is { Type: FileType.Directory, SizeInBytes: > 0, Children.Count: > 0 } && Database.DiskUsage.Item.SizeInBytes > 0);
    }

    public async Task A_closed_database_is_encrypted_and_deleted()
    {
        await Insert(new { _id = 1 });
        var config = Database.Config;
        await Fails("store/persistence-directory-locked", () => Ditto.DeleteStore(config));
        Database.Dispose();
        Ditto.ChangeEncryptionKey(config, new byte[32]);
        await Throws<DittoEncryptionException>(() => Ditto.OpenAsync(config));
        config.EncryptionKey = new byte[32];
        await using (var encrypted = await Ditto.OpenAsync(config))
        {
            Equal(1, (await encrypted.Store.ExecuteAsync("SELECT * FROM cars")).Items.Count);
        }
        Ditto.DeleteStore(config);
        Equal(0, (await Open("main").Store.ExecuteAsync("SELECT * FROM cars")).Items.Count);
    }

    public async Task System_parameters_apply_from_the_start()
    {
        var config = Config("strict");
        config.SystemParameters["dql_strict_mode"] = true;
        Equal("""{"dql_strict_mode":true}""", (await Open(config).Store.ExecuteAsync("SHOW dql_strict_mode")).Items[0].JsonString());
    }

    public async Task The_log_reaches_a_callback_and_files()
    {
        var lines = new Inbox<(DittoLogLevel, string Text)>();
        string file = Path.Combine(Folder, "log.txt"), export = Path.Combine(Folder, "log.gz");
        DittoLogger.CustomLogCallback = (level, text) => lines.Add((level, text));
        DittoLogger.MinimumLogLevel = DittoLogLevel.Warning;
        DittoLogger.SetLogFile(file);
        DittoLogger.Log(DittoLogLevel.Info, "a quiet line");
        DittoLogger.Log(DittoLogLevel.Warning, "a loud line");
        Equal(DittoLogLevel.Warning, (await lines.Next(line => line.Text.Contains("a quiet line") || line.Text.Contains("a loud line"))).Item1);
        await Until(() => File.ReadAllText(file).Contains("a loud line"));
        Equal(await DittoLogger.ExportToFileAsync(export), (ulong)new FileInfo(export).Length);
        await Throws<DittoIOException>(() => DittoLogger.ExportToFileAsync(export));
        DittoLogger.SetLogFile(null);
        DittoLogger.CustomLogCallback = null;
    }
}
