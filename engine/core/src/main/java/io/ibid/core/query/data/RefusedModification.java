package io.ibid.core.query.data;

import io.ibid.core.error.IbidException;

/** One of the modifications of a document cannot be made; the message is that of the cause. */
public final class RefusedModification extends IbidException {
    private static final long serialVersionUID = 1L;

    private final int index;

    /** @param index of the modification among those that were asked for */
    public RefusedModification(int index, IbidException cause) {
        super(cause.code(), String.valueOf(cause.getMessage()), cause);
        this.index = index;
    }

    public int index() {
        return index;
    }
}
