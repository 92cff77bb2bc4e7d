package io.ibid.web.js;

import org.teavm.jso.JSFunctor;
import org.teavm.jso.JSObject;

/** A JavaScript function without arguments. */
@JSFunctor
public interface Task extends JSObject {
    void run();
}
