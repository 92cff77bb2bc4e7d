package android.content.pm;

/** Describes a device without radios. */
public final class PackageManager {
    public static final int PERMISSION_GRANTED = 0;
    public static final int PERMISSION_DENIED = -1;

    public boolean hasSystemFeature(String name) {
        return false;
    }
}
