package android.os;

/** Describes a release of API 26 on x86_64. */
public final class SystemProperties {
    public static String get(String key) {
        return get(key, "");
    }

    public static String get(String key, String fallback) {
        return key.contains("abilist") ? "x86_64" : key.contains("codename") ? "REL" : fallback;
    }

    public static int getInt(String key, int fallback) {
        return key.endsWith("sdk") ? 26 : fallback;
    }

    public static long getLong(String key, long fallback) {
        return fallback;
    }

    public static boolean getBoolean(String key, boolean fallback) {
        return fallback;
    }
}
