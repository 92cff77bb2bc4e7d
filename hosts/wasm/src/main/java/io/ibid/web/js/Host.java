package io.ibid.web.js;

import org.teavm.jso.JSObject;
import org.teavm.jso.JSProperty;
import org.teavm.jso.typedarrays.Uint8Array;

/** The one JavaScript object through which the engine reaches its platform. */
public interface Host extends JSObject {
    /** Sends a message to a page: a reply (kind 0), an error (1) or an event (2). */
    void post(String client, double id, int kind, Uint8Array cbor);

    @JSProperty
    LoopBinding.JsLoop getLoop();

    @JSProperty
    NetworkBinding.JsNetwork getNetwork();

    @JSProperty
    JsFiles.Host getFiles();

    @JSProperty
    JsCrypto.Host getCrypto();
}
