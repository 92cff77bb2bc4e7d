package io.ibid.bridge.image;

import com.oracle.svm.core.annotate.Substitute;
import com.oracle.svm.core.annotate.TargetClass;
import io.ibid.peer.runtime.Preloading;
import javax.crypto.Cipher;

/** Leaves out the threads that warm up a JVM, since an image neither loads classes nor compiles them. */
final class WarmUpSubstitutions {
    private WarmUpSubstitutions() {}

    @TargetClass(Preloading.class)
    static final class ClassLoading {
        @Substitute
        public static void startForOpening() {}

        @Substitute
        public static void startForSync() {}
    }

    @TargetClass(className = "io.ibid.peer.encryption.AesGcm$CipherWarmUp")
    static final class CipherCompiling {
        @Substitute
        static void count(Cipher cipher, int bytes) {}
    }
}
