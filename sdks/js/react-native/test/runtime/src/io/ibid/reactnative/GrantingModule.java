package io.ibid.reactnative;

import com.facebook.react.bridge.Arguments;
import com.facebook.react.bridge.Promise;
import com.facebook.react.bridge.ReactApplicationContext;
import com.facebook.react.bridge.ReactContextBaseJavaModule;
import com.facebook.react.bridge.ReactMethod;
import com.facebook.react.bridge.ReadableArray;
import java.util.Set;

/** Stands in for the dialog of permissions, whose user grants all but the first. */
public final class GrantingModule extends ReactContextBaseJavaModule {
    private final Set<String> granted;

    GrantingModule(ReactApplicationContext context, Set<String> granted) {
        super(context);
        this.granted = granted;
    }

    @Override
    public String getName() {
        return "PermissionsAndroid";
    }

    @ReactMethod
    public void requestMultiplePermissions(ReadableArray permissions, Promise promise) {
        for (int i = 1; i < permissions.size(); i++) {
            granted.add(permissions.getString(i));
        }
        promise.resolve(Arguments.createMap());
    }
}
