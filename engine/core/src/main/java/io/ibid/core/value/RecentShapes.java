package io.ibid.core.value;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The few {@link Shape}s that a stream of documents has used last, the latest first. Confined to one thread. */
public final class RecentShapes {
    private static final int SIZE = 8;

    private final List<Shape> shapes = new ArrayList<>(1);

    public int size() {
        return shapes.size();
    }

    public Shape get(int index) {
        return shapes.get(index);
    }

    /** Makes the shape the most recent one. */
    public void use(Shape shape) {
        if (shapes.indexOf(shape) != 0) {
            if (!shapes.remove(shape) && shapes.size() == SIZE) {
                shapes.removeLast();
            }
            shapes.addFirst(shape);
        }
    }

    /** Like {@link Shape#of(List)}, but returns the same instance for the same paths while that shape is recent. */
    public @Nullable Shape of(List<Path> paths) {
        Shape found = null;
        for (int i = 0; i < shapes.size() && found == null; i++) {
            found = has(shapes.get(i), paths) ? shapes.get(i) : null;
        }
        found = found == null ? Shape.of(paths) : found;
        if (found != null) {
            use(found);
        }
        return found;
    }

    private static boolean has(Shape shape, List<Path> paths) {
        List<Path> own = shape.paths();
        boolean isSame = own.size() == paths.size();
        for (int i = 0; isSame && i < own.size(); i++) {
            isSame = own.get(i).equals(paths.get(i));
        }
        return isSame;
    }
}
