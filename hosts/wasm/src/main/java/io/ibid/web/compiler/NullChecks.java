package io.ibid.web.compiler;

import java.util.ArrayList;
import java.util.List;
import org.teavm.backend.wasm.model.WasmFunction;
import org.teavm.backend.wasm.model.instruction.WasmBlock;
import org.teavm.backend.wasm.model.instruction.WasmCall;
import org.teavm.backend.wasm.model.instruction.WasmInstruction;
import org.teavm.backend.wasm.model.instruction.WasmInstructionList;
import org.teavm.backend.wasm.model.instruction.WasmNullBranch;
import org.teavm.backend.wasm.model.instruction.WasmNullCondition;
import org.teavm.backend.wasm.model.instruction.WasmReturn;
import org.teavm.backend.wasm.model.instruction.WasmThrow;
import org.teavm.backend.wasm.model.instruction.WasmTry;

/**
 * Shrinks the download. TeaVM gives each null check a block that names the value's type and throws. Here the checks of a
 * function branch to one throw at its end.
 */
final class NullChecks {
    private NullChecks() {}

    static void share(WasmFunction function) {
        List<WasmBlock> checks = new ArrayList<>();
        Code.forEach(function.getBody(), instruction -> {
            if (instruction instanceof WasmBlock block && isCheck(block) && !hasHandler(block)) {
                checks.add(block);
            }
        });
        if (checks.isEmpty()) {
            return;
        }
        WasmBlock checked = new WasmBlock(false);
        checked.getBody().transferFrom(function.getBody());
        checked.getBody().add(new WasmReturn());
        for (WasmBlock check : checks) {
            check.insertNext(new WasmNullBranch(WasmNullCondition.NULL, checked.getBody()));
            check.delete();
        }
        WasmInstructionList failure = checks.getFirst().getBody();
        failure.getFirst().delete();
        function.getBody().add(checked);
        function.getBody().transferFrom(failure);
    }

    private static boolean isCheck(WasmBlock block) {
        return block.getBody().getFirst() instanceof WasmNullBranch branch
                && branch.getCondition() == WasmNullCondition.NOT_NULL
                && branch.getTarget() == block.getBody()
                && branch.getNext() instanceof WasmCall call
                && call.getFunction().getName().endsWith("WasmGCSupport::npe")
                && call.getNext() instanceof WasmThrow;
    }

    /** A check inside a {@code try} keeps its own throw, because the handler must see it. */
    private static boolean hasHandler(WasmInstruction instruction) {
        WasmInstruction parent = instruction.getOwner().getBreakTarget();
        return parent != null && (parent instanceof WasmTry || hasHandler(parent));
    }
}
