using System.Diagnostics.CodeAnalysis;
using IbidSDK.Transport;

namespace IbidSDK;

/// <summary>Names of Ditto's SDK 4, for ported apps. As extensions, they stay out of the text and the JSON of a record.</summary>
[SuppressMessage("Naming", "CA1708", Justification = "The analyzer takes the extension blocks for members of one name.")]
[SuppressMessage("Performance", "CA1822", Justification = "Apps read these properties from an instance.")]
public static class DittoVersion4Names
{
    /// <summary>Does nothing, because there are no older peers to sync with.</summary>
    public static void DisableSyncWithV3(this Ditto ditto)
    {
    }

    extension(DittoPeer peer)
    {
        /// <summary>The same as <see cref="DittoPeer.PeerKey"/>.</summary>
        public string PeerKeyString => peer.PeerKey;

        /// <summary>The same as <see cref="DittoPeer.DittoSdkVersion"/>.</summary>
        public string? DittoSDKVersion => peer.DittoSdkVersion;
    }

    extension(DittoConnection connection)
    {
        /// <summary>The same as <see cref="DittoConnection.PeerKey1"/>.</summary>
        public string PeerKeyString1 => connection.PeerKey1;

        /// <summary>The same as <see cref="DittoConnection.PeerKey2"/>.</summary>
        public string PeerKeyString2 => connection.PeerKey2;

        /// <summary>Always null, because no transport measures distances.</summary>
        public double? ApproximateDistanceInMeters => null;
    }

    extension(DittoConnectionRequest request)
    {
        /// <summary>The same as <see cref="DittoConnectionRequest.PeerKey"/>.</summary>
        public string PeerKeyString => request.PeerKey;
    }
}
