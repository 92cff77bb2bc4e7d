package com.facebook.soloader;

public interface ExternalSoMapping {
    String mapLibName(String name);

    void invokeJniOnload(String name);
}
