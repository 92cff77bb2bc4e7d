package io.ibid.reactnative;

import com.facebook.react.BaseReactPackage;
import com.facebook.react.bridge.NativeModule;
import com.facebook.react.bridge.ReactApplicationContext;
import com.facebook.react.module.model.ReactModuleInfo;
import com.facebook.react.module.model.ReactModuleInfoProvider;
import java.util.Collections;

/** The class that autolinking adds to the app. The provider in the manifest of ibid-android has installed the host by then. */
public final class IbidPackage extends BaseReactPackage {
    @Override
    public NativeModule getModule(String name, ReactApplicationContext context) {
        return name.equals(IbidModule.NAME) ? new IbidModule(context) : null;
    }

    @Override
    public ReactModuleInfoProvider getReactModuleInfoProvider() {
        ReactModuleInfo info = new ReactModuleInfo(
                IbidModule.NAME,
                IbidModule.class.getName(),
                /* canOverrideExistingModule= */ false,
                /* needsEagerInit= */ false,
                /* isCxxModule= */ false,
                /* isTurboModule= */ false);
        return () -> Collections.singletonMap(IbidModule.NAME, info);
    }
}
