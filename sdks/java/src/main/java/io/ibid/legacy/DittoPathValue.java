package io.ibid.legacy;

import io.ibid.DittoAttachmentToken;
import io.ibid.DittoException;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What stands at a path of a document. Each kind has two getters: {@code getInt()} gives null when something else
 * stands there, {@code getIntValue()} a value that stands for nothing (0, false, "", an empty list or map).
 */
public abstract sealed class DittoPathValue permits DittoDocumentPath, DittoMutableDocumentPath {

    DittoPathValue() {}

    /**
     * The plain object: String, Long, Double, Boolean, List, Map, byte[]; null for null and when nothing stands there.
     */
    public abstract @Nullable Object getValue();

    /** Null when something else stands there. */
    public @Nullable String getString() {
        return getValue() instanceof String text ? text : null;
    }

    /** Empty when something else stands there. */
    public String getStringValue() {
        return getValue() instanceof String text ? text : "";
    }

    /** Null when something else stands there. */
    public @Nullable Boolean getBoolean() {
        return getValue() instanceof Boolean flag ? flag : null;
    }

    /** False when something else stands there. */
    public boolean getBooleanValue() {
        return getValue() instanceof Boolean flag && flag;
    }

    /** Any number, cut to 32 bits and without its fraction. */
    public @Nullable Integer getInt() {
        return getValue() instanceof Number number ? (Integer) number.intValue() : null;
    }

    /** {@link #getInt()}, 0 when no number stands there. */
    public int getIntValue() {
        return getValue() instanceof Number number ? number.intValue() : 0;
    }

    /** Any number, without its fraction. */
    public @Nullable Long getLong() {
        return getValue() instanceof Number number ? (Long) number.longValue() : null;
    }

    /** {@link #getLong()}, 0 when no number stands there. */
    public long getLongValue() {
        return getValue() instanceof Number number ? number.longValue() : 0;
    }

    /** Any number, rounded; null when none stands there. */
    public @Nullable Float getFloat() {
        return getValue() instanceof Number number ? (Float) number.floatValue() : null;
    }

    /** {@link #getFloat()}, 0 when no number stands there. */
    public float getFloatValue() {
        return getValue() instanceof Number number ? number.floatValue() : 0;
    }

    /** Any number; null when none stands there. */
    public @Nullable Double getDouble() {
        return getValue() instanceof Number number ? (Double) number.doubleValue() : null;
    }

    /** {@link #getDouble()}, 0 when no number stands there. */
    public double getDoubleValue() {
        return getValue() instanceof Number number ? number.doubleValue() : 0;
    }

    /** Null when something else stands there. */
    @SuppressWarnings("unchecked") // the content of documents
    public @Nullable List<@Nullable Object> getList() {
        return getValue() instanceof List<?> list ? (List<@Nullable Object>) list : null;
    }

    /** Empty when something else stands there. */
    public List<@Nullable Object> getListValue() {
        List<@Nullable Object> list = getList();
        return list == null ? List.of() : list;
    }

    /** Null when something else stands there. */
    @SuppressWarnings("unchecked") // the content of documents
    public @Nullable Map<String, @Nullable Object> getDictionary() {
        return getValue() instanceof Map<?, ?> map ? (Map<String, @Nullable Object>) map : null;
    }

    /** Empty when something else stands there. */
    public Map<String, @Nullable Object> getDictionaryValue() {
        Map<String, @Nullable Object> map = getDictionary();
        return map == null ? Map.of() : map;
    }

    /** The token of an attachment; null when something else stands there. */
    public @Nullable DittoAttachmentToken getAttachmentToken() {
        Map<String, @Nullable Object> map = getDictionary();
        try {
            return map == null ? null : DittoAttachmentToken.of(map);
        } catch (DittoException noToken) {
            return null;
        }
    }

    /** What is one step further in; nothing when this is no map or has no such field. */
    static @Nullable Object step(@Nullable Object value, String key) {
        return value instanceof Map<?, ?> map ? map.get(key) : null;
    }

    /** What is one step further in; nothing when this is no list or has no such place. */
    static @Nullable Object step(@Nullable Object value, int index) {
        return value instanceof List<?> list && index >= 0 && index < list.size() ? list.get(index) : null;
    }
}
