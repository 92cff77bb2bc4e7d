package io.ibid.reactnative;

import static java.nio.charset.StandardCharsets.UTF_8;

import android.os.Handler;
import android.os.Looper;
import com.facebook.react.ReactHost;
import com.facebook.react.bridge.Promise;
import com.facebook.react.bridge.ReactApplicationContext;
import com.facebook.react.bridge.ReactContextBaseJavaModule;
import com.facebook.react.bridge.ReactMethod;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/** Gives the tests' JavaScript its process: the standard streams, the variables, and the events of an activity. */
public final class TerminalModule extends ReactContextBaseJavaModule {
    /** HotSpot and Android pass other characters to JNI in different forms, so a line has JSON's escapes for them. */
    private static final Pattern BEYOND_ASCII = Pattern.compile("[^\\x00-\\x7f]+");

    private static final BufferedReader INPUT = new BufferedReader(new InputStreamReader(System.in, UTF_8));
    private static final Executor READER = Executors.newSingleThreadExecutor();

    private final Supplier<ReactHost> host;
    private final Handler mainThread = new Handler(Looper.getMainLooper());

    TerminalModule(ReactApplicationContext context, Supplier<ReactHost> host) {
        super(context);
        this.host = host;
    }

    static native void exitAtOnce(int code);

    @Override
    public String getName() {
        return "Terminal";
    }

    @ReactMethod(isBlockingSynchronousMethod = true)
    public String variable(String name) {
        return System.getenv(name);
    }

    @ReactMethod
    public void readLine(Promise promise) {
        READER.execute(() -> {
            try {
                String line = INPUT.readLine();
                promise.resolve(
                        line == null ? null : BEYOND_ASCII.matcher(line).replaceAll(run -> escape(run.group())));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }

    /** The result is a replacement, in which a backslash is doubled. */
    private static String escape(String text) {
        StringBuilder escapes = new StringBuilder();
        text.chars().forEach(unit -> escapes.append("\\\\u%04x".formatted(unit)));
        return escapes.toString();
    }

    @ReactMethod
    public void writeLine(String line) {
        System.out.println(line);
    }

    @ReactMethod
    public void pause(Promise promise) {
        mainThread.post(() -> {
            host.get().onHostPause();
            promise.resolve(null);
        });
    }

    @ReactMethod
    public void reload() {
        host.get().reload("the test");
    }

    @ReactMethod
    public void exit(double code) {
        exitAtOnce((int) code);
    }
}
