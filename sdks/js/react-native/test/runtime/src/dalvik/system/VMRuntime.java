package dalvik.system;

import java.lang.reflect.Array;

public final class VMRuntime {
    public static VMRuntime getRuntime() {
        return new VMRuntime();
    }

    public boolean is64Bit() {
        return true;
    }

    public Object newUnpaddedArray(Class<?> element, int length) {
        return Array.newInstance(element, length);
    }
}
