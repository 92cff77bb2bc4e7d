package com.facebook.soloader;

import com.facebook.react.soloader.OpenSourceMergedSoMapping;
import java.util.HashSet;
import java.util.Set;

/** Loads React Native's libraries, most of which are merged into one file. */
public final class SoLoader {
    private static final Set<String> LOADED = new HashSet<>();

    public static boolean isInitialized() {
        return true;
    }

    public static boolean loadLibrary(String name, int flags) {
        return loadLibrary(name);
    }

    public static synchronized boolean loadLibrary(String name) {
        if (!LOADED.add(name)) {
            return false;
        }
        System.loadLibrary(OpenSourceMergedSoMapping.INSTANCE.mapLibName(name));
        OpenSourceMergedSoMapping.INSTANCE.invokeJniOnload(name);
        return true;
    }
}
