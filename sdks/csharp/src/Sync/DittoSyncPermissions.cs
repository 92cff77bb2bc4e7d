namespace IbidSDK.Sync;

/// <summary>The permissions that sync needs from the user.</summary>
public static class DittoSyncPermissions
{
    /// <summary>Completes at once, because Linux asks its user for none.</summary>
    public static Task RequestPermissionsAsync() => Task.CompletedTask;
}
