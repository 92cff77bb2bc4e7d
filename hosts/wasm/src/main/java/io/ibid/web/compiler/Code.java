package io.ibid.web.compiler;

import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.teavm.backend.wasm.model.WasmLocal;
import org.teavm.backend.wasm.model.instruction.WasmDefaultInstructionVisitor;
import org.teavm.backend.wasm.model.instruction.WasmGetLocal;
import org.teavm.backend.wasm.model.instruction.WasmInstruction;
import org.teavm.backend.wasm.model.instruction.WasmInstructionList;
import org.teavm.backend.wasm.model.instruction.WasmSetLocal;
import org.teavm.backend.wasm.model.instruction.WasmTeeLocal;

/** Reads and changes the instructions of the Wasm module. */
final class Code {
    private Code() {}

    /** Visits the instructions in their order, including those in nested blocks. */
    static void forEach(WasmInstructionList code, Consumer<WasmInstruction> action) {
        new WasmDefaultInstructionVisitor() {
            @Override
            public void visitDefault(WasmInstruction instruction) {
                action.accept(instruction);
                super.visitDefault(instruction);
            }
        }.visitMany(code);
    }

    /** Replaces the variable of each instruction that reads or writes one. */
    static void replaceLocals(WasmInstructionList code, UnaryOperator<WasmLocal> replacement) {
        forEach(code, instruction -> {
            switch (instruction) {
                case WasmGetLocal get -> get.setLocal(replacement.apply(get.getLocal()));
                case WasmSetLocal set -> set.setLocal(replacement.apply(set.getLocal()));
                case WasmTeeLocal tee -> tee.setLocal(replacement.apply(tee.getLocal()));
                default -> {}
            }
        });
    }
}
