package app;

import java.io.File;
import java.net.URL;
import java.net.URLClassLoader;
import java.util.regex.Pattern;

/** Runs {@link Devices} without the classes for which the SDK has fallbacks, and which Android's API 26 lacks. */
public final class LikeAndroid extends URLClassLoader {
    private static final Pattern HIDDEN =
            Pattern.compile("java[.].*[.](Flow|ProcessHandle|VarHandle|CRC32C)([$].*)?|.*JdkIntrinsics");

    private LikeAndroid() {
        super(new URL[0], getPlatformClassLoader());
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        if (HIDDEN.matcher(name).matches()) {
            throw new ClassNotFoundException(name);
        }
        return super.loadClass(name, resolve);
    }

    public static void main(String[] arguments) throws Exception {
        LikeAndroid loader = new LikeAndroid();
        for (String entry : System.getProperty("java.class.path").split(File.pathSeparator)) {
            loader.addURL(new File(entry).toURI().toURL());
        }
        Thread.currentThread().setContextClassLoader(loader);
        loader.loadClass("app.Devices").getMethod("main", String[].class).invoke(null, (Object) arguments);
    }
}
