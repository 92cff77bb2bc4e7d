package io.ibid.peer.radio;

import io.ibid.runtime.radio.Radio;
import org.jspecify.annotations.Nullable;

/** A service that finds a Bluetooth driver on the class path. The Java SDK provides it for its public drivers. */
public interface DriverFinder {
    /** Returns the driver, or null if the class path has none. */
    Radio.@Nullable Driver find();
}
