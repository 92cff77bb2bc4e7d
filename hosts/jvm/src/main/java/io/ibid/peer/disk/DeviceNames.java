package io.ibid.peer.disk;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;

/** The names that Windows reserves for devices, in any letter case and with any extension. */
public final class DeviceNames {
    private DeviceNames() {}

    /**
     * Checks the name of a new folder. Other systems accept these names, so that their databases keep working.
     *
     * @throws IbidException {@code validation/invalid} on Windows, if the name is reserved
     */
    public static void reject(String name) {
        if (HeldFiles.IS_WINDOWS && isReserved(name)) {
            throw new IbidException(
                    ErrorCode.VALIDATION,
                    "cannot create a folder named \"" + name + "\", because Windows reserves that name for a device;"
                            + " choose another database id or folder");
        }
    }

    static boolean isReserved(String name) {
        return name.matches("(?i)(con|prn|aux|nul|(com|lpt)[1-9¹²³]) *(\\..*)?");
    }
}
