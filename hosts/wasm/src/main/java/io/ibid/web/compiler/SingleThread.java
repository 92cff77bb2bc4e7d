package io.ibid.web.compiler;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.teavm.model.ClassHolder;
import org.teavm.model.ElementModifier;
import org.teavm.model.Instruction;
import org.teavm.model.MethodHolder;
import org.teavm.model.MethodReference;
import org.teavm.model.ValueType;
import org.teavm.model.instructions.InvokeInstruction;
import org.teavm.model.instructions.MonitorEnterInstruction;
import org.teavm.model.instructions.MonitorExitInstruction;

/** Removes the code that only shares data between threads, because Wasm has one thread. */
final class SingleThread {
    private static final MethodReference INTERN = new MethodReference(String.class, "intern", String.class);

    private SingleThread() {}

    static void apply(ClassHolder type) {
        for (MethodHolder method : type.getMethods()) {
            method.getModifiers().remove(ElementModifier.SYNCHRONIZED);
            for (Instruction instruction : Instructions.of(method.getProgram())) {
                switch (instruction) {
                    case MonitorEnterInstruction lock -> lock.delete();
                    case MonitorExitInstruction unlock -> unlock.delete();
                    // The core interns only to save memory in large meshes. With a pool, TeaVM would hash every literal
                    // at start-up.
                    case InvokeInstruction call
                    when call.getMethod().equals(INTERN) ->
                        call.setMethod(new MethodReference(String.class, "toString", String.class));
                    case InvokeInstruction call -> widenKeySet(call);
                    default -> {}
                }
            }
        }
    }

    /** The concurrent maps return plain sets of keys here. */
    private static void widenKeySet(InvokeInstruction call) {
        MethodReference callee = call.getMethod();
        if (callee.getClassName().equals(ConcurrentHashMap.KeySetView.class.getName())) {
            call.setMethod(new MethodReference(Set.class.getName(), callee.getDescriptor()));
        } else if (callee.getReturnType().isObject(ConcurrentHashMap.KeySetView.class)) {
            ValueType[] signature = callee.getSignature();
            signature[signature.length - 1] = ValueType.parse(Set.class);
            call.setMethod(new MethodReference(callee.getClassName(), callee.getName(), signature));
        }
    }
}
