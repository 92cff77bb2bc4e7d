package io.ibid.core.mesh;

import io.ibid.core.env.LinkProfile;
import java.util.List;

/**
 * The system parameters that the connection rule obeys.
 *
 * @param lanLinksMax the most discovered links that are not Bluetooth links
 * @param bluetoothLinksMax the most discovered Bluetooth links
 * @param avoidsRedundantBluetooth whether a Bluetooth link is kept only if no other path replaces it
 * @param seesWholeMesh false if the presence graph shows only the neighbors
 */
public record ChooserSettings(
        long lanLinksMax, long bluetoothLinksMax, boolean avoidsRedundantBluetooth, boolean seesWholeMesh) {

    static boolean isBluetooth(LinkProfile profile) {
        return profile == LinkProfile.BLUETOOTH_LE;
    }

    /** Returns the hard limit of discovered links of this kind. */
    public long limit(LinkProfile profile) {
        return isBluetooth(profile) ? bluetoothLinksMax : lanLinksMax;
    }

    /** Returns the name of the parameter that sets {@link #limit}. */
    public static String limitName(LinkProfile profile) {
        return isBluetooth(profile) ? "mesh_chooser_max_active_ble_clients" : "mesh_chooser_max_wlan_connections";
    }

    /** Returns the links that count towards the same {@link #limit} as a link of this kind. */
    public static List<Neighbor> counted(List<Neighbor> neighbors, LinkProfile profile) {
        return neighbors.stream()
                .filter(neighbor -> neighbor.isDiscovered() && isBluetooth(neighbor.profile()) == isBluetooth(profile))
                .toList();
    }
}
