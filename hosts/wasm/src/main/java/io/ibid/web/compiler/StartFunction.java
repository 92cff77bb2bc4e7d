package io.ibid.web.compiler;

import org.teavm.backend.wasm.model.WasmFunction;
import org.teavm.backend.wasm.model.WasmModule;
import org.teavm.backend.wasm.model.instruction.WasmArrayNewFixed;
import org.teavm.backend.wasm.model.instruction.WasmCall;
import org.teavm.backend.wasm.model.instruction.WasmInstruction;
import org.teavm.backend.wasm.model.instruction.WasmInstructionList;
import org.teavm.backend.wasm.model.instruction.WasmTypeInference;

/**
 * Splits the function that sets up all classes and strings. In one piece, V8 turns it into megabytes of machine code at
 * every start, and begins to optimize it after a few reloads.
 */
final class StartFunction {
    private static final int PART_INSTRUCTIONS = 2000;
    private static final int STRINGS_PER_CALL = 32;

    private StartFunction() {}

    static void split(WasmModule module, WasmFunction start) {
        if (!start.getLocalVariables().isEmpty()) {
            throw new IllegalStateException("The start function has variables, so it cannot be split");
        }
        WasmInstructionList rest = new WasmInstructionList();
        rest.transferFrom(start.getBody());
        for (WasmInstruction instruction : rest) {
            if (instruction instanceof WasmArrayNewFixed array
                    && array.getNext() instanceof WasmCall call
                    && call.getFunction().getName().equals("teavm@initStrings")) {
                splitStrings(array, call.getFunction());
            }
        }
        while (!rest.isEmpty()) {
            WasmFunction part = new WasmFunction(start.getType());
            part.setName(start.getName() + module.functions.size());
            moveStatements(rest, part.getBody());
            module.functions.add(part);
            start.getBody().add(new WasmCall(part));
        }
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

    private static void moveStatements(WasmInstructionList from, WasmInstructionList to) {
        WasmTypeInference stack = new WasmTypeInference();
        for (int moved = 0; !from.isEmpty() && (moved < PART_INSTRUCTIONS || !stack.typeStack.isEmpty()); moved++) {
            WasmInstruction instruction = from.getFirst();
            instruction.acceptVisitor(stack);
            instruction.delete();
            to.add(instruction);
        }
    }
}
