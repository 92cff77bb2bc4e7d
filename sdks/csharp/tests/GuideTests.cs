namespace IbidSDK.Tests;

/// <summary>The calls that Ditto's guides on sync scopes and on the sync status show.</summary>
internal sealed class GuideTests : Fixture
{
    public async Task A_sync_scope_is_set_before_the_start()
    {
        var args = new Dictionary<string, object> { { "syncScopes", new { local_mesh_orders = "SmallPeersOnly" } } };
        await Store.ExecuteAsync("ALTER SYSTEM SET USER_COLLECTION_SYNC_SCOPES = :syncScopes", args!);
        Database.Sync.Start();

        using var shown = await Store.ExecuteAsync("SHOW USER_COLLECTION_SYNC_SCOPES");
        Equal("""{"user_collection_sync_scopes":{"local_mesh_orders":"SmallPeersOnly"}}""", shown.Items[0].JsonString());
    }

    public async Task The_sync_status_is_read_and_observed()
    {
        int port = int.Parse(Environment.GetEnvironmentVariable("IBID_TEST_PORT")!, null);
        var hub = Open("hub");
        hub.UpdateTransportConfig(config => config.Listen.Tcp = new() { Enabled = true, InterfaceIp = "127.0.0.1", Port = port });
        Database.UpdateTransportConfig(config => config.Connect.TcpServers = [$"127.0.0.1:{port}"]);
        hub.Sync.Start();
        Database.Sync.Start();

        string expected = $"{hub.Presence.Graph.LocalPeer.PeerKey}: Connected";
        var observed = new Inbox<string>();
        Store.RegisterObserver("SELECT * FROM system:data_sync_info", (result) =>
        {
            using (result)
            {
                observed.Add(DescribePeers(result));
            }
        });
        await observed.Next(peers => peers == expected);
        Equal(expected, DescribePeers(await Store.ExecuteAsync("SELECT * FROM system:data_sync_info")));
    }

    public async Task A_mutation_has_a_commit_id()
    {
        using var earlier = await Insert(new { _id = "123" });
        using var result = await Store.ExecuteAsync("UPDATE cars SET color = 'blue' WHERE _id = '123'");
        Check(result.CommitID > earlier.CommitID);
    }

    private static string DescribePeers(DittoQueryResult result) => string.Concat(result.Items.Select(item =>
    {
        var peer = (Dictionary<string, object>)item.Value!;
        var documents = (Dictionary<string, object>)peer["documents"];
        return $"{peer["_id"]}: {(string)documents["sync_session_status"]}";
    }));
}
