package io.ibid.legacy;

import io.ibid.DittoAttachmentToken;
import io.ibid.DittoException;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The value at a path of a document. Each type has two getters. If the value has another type, {@code getInt()} returns
 * null, and {@code getIntValue()} returns a default: 0, false, "", or an empty list or map.
 */
public abstract sealed class DittoPathValue permits DittoDocumentPath, DittoMutableDocumentPath {

    DittoPathValue() {}

    /**
     * Returns the value as a String, Long, Double, Boolean, List, Map or byte[]. Returns null if it is null or missing.
     */
    public abstract @Nullable Object getValue();

    /** Returns the string, or null if the value is not one. */
    public @Nullable String getString() {
        return getValue() instanceof String text ? text : null;
    }

    /** Returns the string, or an empty string if the value is not one. */
    public String getStringValue() {
        return getValue() instanceof String text ? text : "";
    }

    /** Returns the boolean, or null if the value is not one. */
    public @Nullable Boolean getBoolean() {
        return getValue() instanceof Boolean flag ? flag : null;
    }

    /** Returns the boolean, or false if the value is not one. */
    public boolean getBooleanValue() {
        return getValue() instanceof Boolean flag && flag;
    }

    /** Returns any number without its fraction, narrowed to 32 bits, or null if the value is not a number. */
    public @Nullable Integer getInt() {
        return getValue() instanceof Number number ? (Integer) number.intValue() : null;
    }

    /** Like {@link #getInt()}, but returns 0 if the value is not a number. */
    public int getIntValue() {
        return getValue() instanceof Number number ? number.intValue() : 0;
    }

    /** Returns any number without its fraction, or null if the value is not a number. */
    public @Nullable Long getLong() {
        return getValue() instanceof Number number ? (Long) number.longValue() : null;
    }

    /** Like {@link #getLong()}, but returns 0 if the value is not a number. */
    public long getLongValue() {
        return getValue() instanceof Number number ? number.longValue() : 0;
    }

    /** Returns any number rounded to a float, or null if the value is not a number. */
    public @Nullable Float getFloat() {
        return getValue() instanceof Number number ? (Float) number.floatValue() : null;
    }

    /** Like {@link #getFloat()}, but returns 0 if the value is not a number. */
    public float getFloatValue() {
        return getValue() instanceof Number number ? number.floatValue() : 0;
    }

    /** Returns any number as a double, or null if the value is not a number. */
    public @Nullable Double getDouble() {
        return getValue() instanceof Number number ? (Double) number.doubleValue() : null;
    }

    /** Like {@link #getDouble()}, but returns 0 if the value is not a number. */
    public double getDoubleValue() {
        return getValue() instanceof Number number ? number.doubleValue() : 0;
    }

    /** Returns the list, or null if the value is not one. */
    @SuppressWarnings("unchecked") // the content of documents
    public @Nullable List<@Nullable Object> getList() {
        return getValue() instanceof List<?> list ? (List<@Nullable Object>) list : null;
    }

    /** Returns the list, or an empty list if the value is not one. */
    public List<@Nullable Object> getListValue() {
        List<@Nullable Object> list = getList();
        return list == null ? List.of() : list;
    }

    /** Returns the map, or null if the value is not one. */
    @SuppressWarnings("unchecked") // the content of documents
    public @Nullable Map<String, @Nullable Object> getDictionary() {
        return getValue() instanceof Map<?, ?> map ? (Map<String, @Nullable Object>) map : null;
    }

    /** Returns the map, or an empty map if the value is not one. */
    public Map<String, @Nullable Object> getDictionaryValue() {
        Map<String, @Nullable Object> map = getDictionary();
        return map == null ? Map.of() : map;
    }

    /** Returns the attachment token, or null if the value is not one. */
    public @Nullable DittoAttachmentToken getAttachmentToken() {
        Map<String, @Nullable Object> map = getDictionary();
        try {
            return map == null ? null : DittoAttachmentToken.of(map);
        } catch (DittoException noToken) {
            return null;
        }
    }

    /** Returns a field of a map, or null if the value is not a map or lacks the field. */
    static @Nullable Object step(@Nullable Object value, String key) {
        return value instanceof Map<?, ?> map ? map.get(key) : null;
    }

    /** Returns an element of a list, or null if the value is not a list or lacks the index. */
    static @Nullable Object step(@Nullable Object value, int index) {
        return value instanceof List<?> list && index >= 0 && index < list.size() ? list.get(index) : null;
    }
}
