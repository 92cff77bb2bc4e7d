package io.ibid.core.salvage;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;

/** The failure of a read that a salvage has overtaken. The same read succeeds afterwards. */
public final class SalvageInterruption extends IbidException {
    private static final long serialVersionUID = 1L;

    SalvageInterruption() {
        super(
                ErrorCode.STORE_CORRUPT,
                "The store was damaged, and its salvage has interrupted this operation; try again");
    }
}
