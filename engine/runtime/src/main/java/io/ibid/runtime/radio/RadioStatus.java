package io.ibid.runtime.radio;

import io.ibid.core.env.ConnectionFailure;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The status of one radio of a database at one moment. Immutable.
 *
 * @param isRequested whether the user has explicitly enabled this radio, rather than left it on by default
 * @param problems the current problems, the worst first
 * @param heard the neighbours in range
 * @param lost the neighbours that have recently gone out of range
 * @param strangers how many addresses have recently advertised another credential, database or sync group
 * @param lastDialFailure null if the last dial succeeded, or if its neighbour is out of range or in the mesh
 */
public record RadioStatus(
        RadioKind kind,
        State state,
        boolean isRequested,
        List<Radio.Problem> problems,
        List<Sighting> heard,
        List<Sighting> lost,
        int strangers,
        @Nullable ConnectionFailure lastDialFailure) {
    public enum State {
        /** Sync is not active. */
        STOPPED,
        DISABLED,
        NO_DRIVER,
        /** This peer has neither a shared key nor a valid login. */
        NO_CREDENTIAL,
        /** The driver has not reported its condition yet. */
        STARTING,
        /** The first of the problems stops the radio. */
        BLOCKED,
        ON
    }

    /**
     * The last advertisement of a neighbour.
     *
     * @param address the address of the neighbour's candidate, which outlasts the addresses of its adapter
     * @param rssi the signal strength in dBm
     */
    public record Sighting(String address, String keyPrefix, int rssi, long ageMs) {}

    public static RadioStatus inactive(RadioKind kind, State reason, boolean isRequested) {
        return new RadioStatus(kind, reason, isRequested, List.of(), List.of(), List.of(), 0, null);
    }
}
