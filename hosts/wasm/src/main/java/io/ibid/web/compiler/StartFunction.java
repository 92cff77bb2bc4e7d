package io.ibid.web.compiler;

import java.util.ArrayList;
import java.util.List;
import org.teavm.backend.wasm.model.WasmFunction;
import org.teavm.backend.wasm.model.WasmModule;
import org.teavm.backend.wasm.model.instruction.WasmArrayNewFixed;
import org.teavm.backend.wasm.model.instruction.WasmCall;
import org.teavm.backend.wasm.model.instruction.WasmInstruction;

/** Reads and changes the function that sets up the classes and strings. */
final class StartFunction {
    private static final int STRINGS_PER_CALL = 32;

    private StartFunction() {}

    /** Sets up the strings in small groups. V8 would turn one group into megabytes of machine code at every start. */
    static void groupStrings(WasmModule module) {
        for (WasmInstruction instruction : instructions(module)) {
            if (instruction instanceof WasmArrayNewFixed array
                    && array.getNext() instanceof WasmCall call
                    && call.getFunction().getName().equals("teavm@initStrings")) {
                splitStrings(array, call.getFunction());
            }
        }
    }

    /** Returns a copy of the outermost instructions, so that the caller may change the function. */
    static List<WasmInstruction> instructions(WasmModule module) {
        List<WasmInstruction> all = new ArrayList<>();
        module.getStartFunction().getBody().forEach(all::add);
        return all;
    }

    /** One instruction pushes each string. The machine code grows with the square of the stack's height. */
    private static void splitStrings(WasmArrayNewFixed array, WasmFunction initStrings) {
        WasmInstruction push = array;
        for (int i = 0; i < array.getSize(); i++) {
            push = push.getPrevious();
        }
        while (array.getSize() > STRINGS_PER_CALL) {
            for (int i = 0; i < STRINGS_PER_CALL; i++) {
                push = push.getNext();
            }
            push.insertPrevious(new WasmArrayNewFixed(array.getType(), STRINGS_PER_CALL));
            push.insertPrevious(new WasmCall(initStrings));
            array.setSize(array.getSize() - STRINGS_PER_CALL);
        }
    }
}
