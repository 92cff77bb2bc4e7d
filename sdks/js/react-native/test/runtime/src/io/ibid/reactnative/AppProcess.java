package io.ibid.reactnative;

import android.content.ComponentCallbacks;
import android.content.Context;
import android.content.ContextWrapper;
import android.content.pm.ApplicationInfo;
import android.content.pm.PackageManager;
import android.os.Looper;
import android.util.DisplayMetrics;
import com.facebook.react.ReactHost;
import com.facebook.react.ReactPackage;
import com.facebook.react.bridge.NativeModule;
import com.facebook.react.bridge.ReactApplicationContext;
import com.facebook.react.defaults.DefaultNewArchitectureEntryPoint;
import com.facebook.react.defaults.DefaultReactHost;
import com.facebook.react.modules.websocket.WebSocketModule;
import com.facebook.react.uimanager.DisplayMetricsHolder;
import com.facebook.react.uimanager.ViewManager;
import com.facebook.soloader.nativeloader.NativeLoader;
import com.facebook.soloader.nativeloader.SystemDelegate;
import io.ibid.android.FakeKeystore;
import java.security.Security;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import kotlin.Unit;

/** An app without views, which runs the bundle that its argument names. Any uncaught failure ends it, as on Android. */
public final class AppProcess extends ContextWrapper implements ReactPackage {
    private final Set<String> granted = ConcurrentHashMap.newKeySet();
    private volatile ReactHost host;

    private AppProcess() {
        super(null);
    }

    public static void main(String[] arguments) {
        Security.addProvider(new FakeKeystore());
        Looper.prepareMainLooper();
        NativeLoader.init(new SystemDelegate());
        System.loadLibrary("fbjni");
        DisplayMetrics screen = new DisplayMetrics();
        screen.density = 1;
        screen.scaledDensity = 1;
        DisplayMetricsHolder.setScreenDisplayMetrics(screen);
        DefaultNewArchitectureEntryPoint.load();
        Thread.setDefaultUncaughtExceptionHandler((thread, failure) -> crash(failure));
        new AppProcess().start(arguments[0]);
        Looper.loop();
    }

    private void start(String bundle) {
        host = DefaultReactHost.getDefaultReactHost(
                this,
                List.of(new IbidPackage(), this),
                /* jsMainModulePath= */ "index",
                /* jsBundleAssetPath= */ "",
                bundle,
                /* jsRuntimeFactory= */ null,
                /* useDevSupport= */ false,
                /* cxxReactPackageProviders= */ List.of(),
                AppProcess::crash,
                /* bindingsInstaller= */ null);
        host.addReactInstanceEventListener(context -> host.onHostResume(null));
        host.start();
    }

    private static Unit crash(Throwable failure) {
        failure.printStackTrace();
        TerminalModule.exitAtOnce(1);
        return Unit.INSTANCE;
    }

    @Override
    public List<NativeModule> createNativeModules(ReactApplicationContext context) {
        return List.of(
                new TerminalModule(context, () -> host),
                new GrantingModule(context, granted),
                new WebSocketModule(context));
    }

    @Override
    public List<ViewManager> createViewManagers(ReactApplicationContext context) {
        return List.of();
    }

    @Override
    public Context getApplicationContext() {
        return this;
    }

    @Override
    public String getPackageName() {
        return "app";
    }

    @Override
    public ApplicationInfo getApplicationInfo() {
        return new ApplicationInfo();
    }

    @Override
    public PackageManager getPackageManager() {
        return new PackageManager();
    }

    @Override
    public int checkSelfPermission(String permission) {
        return granted.contains(permission) ? PackageManager.PERMISSION_GRANTED : PackageManager.PERMISSION_DENIED;
    }

    @Override
    public Object getSystemService(String name) {
        return null;
    }

    @Override
    public void registerComponentCallbacks(ComponentCallbacks callbacks) {}

    @Override
    public void unregisterComponentCallbacks(ComponentCallbacks callbacks) {}
}
