package io.ibid.cli.mesh;

import io.ibid.cli.results.Cells;
import io.ibid.cli.results.Table;
import io.ibid.core.value.Value;
import io.ibid.transfer.message.Count;
import io.ibid.transfer.message.Printable;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Draws the response of {@code GET /api/v5/mesh} as a tree of the shortest paths from the peer that was asked. The
 * links that are not in the tree are named in the last column.
 *
 * <pre>
 * till-1 (this peer)
 * ├─ server            websocket
 * ├─ till-2            tls          also linked to till-3
 * │  └─ kitchen        tls
 * └─ till-3            tls          also linked to till-2
 * </pre>
 */
public final class MeshDrawing {
    private static final int KEY_CHARS = 10;
    private static final int NAME_CELLS = 24;
    private static final List<String> COLUMNS = List.of("mesh", "link", "server", "lag", "key", "also linked to");

    /** A terminal of less than this width gets only the first columns, so that the tree is not cut. */
    private static final int WIDE_CELLS = 80;

    private static final int NARROW_COLUMNS = 4;

    /** The lines above the tree: the summary, the header and the rule. */
    private static final int HEADER_LINES = 3;

    private static final class Node {
        final Value.Struct fields;
        /** The links of this node, by the node at their other end. */
        final Map<Node, Value.Struct> links = new LinkedHashMap<>();

        final List<Node> children = new ArrayList<>();

        @Nullable
        Node parent;

        Node(Value.Struct fields) {
            this.fields = fields;
        }

        boolean isServer() {
            return text(fields, "role").equals("server");
        }

        String shortKey() {
            String key = text(fields, "peerKey");
            return key.substring(0, Math.min(KEY_CHARS, key.length()));
        }

        String name() {
            String name = text(fields, "deviceName");
            return isServer() ? "server" : name.isBlank() ? shortKey() : Cells.fit(Printable.line(name), NAME_CELLS);
        }
    }

    private record Row(Node node, String branch) {}

    private final List<Row> rows = new ArrayList<>();
    private final int linkCount;
    private final int offlineCount;

    public MeshDrawing(Value.Struct mesh) {
        Map<String, Node> nodes = new HashMap<>();
        structs(mesh.get("nodes")).forEach(node -> nodes.put(text(node, "peerKey"), new Node(node)));
        List<Value.Struct> links = structs(mesh.get("links"));
        for (Value.Struct link : links) {
            Node from = nodes.get(text(link, "from"));
            Node to = nodes.get(text(link, "to"));
            if (from != null && to != null) {
                from.links.putIfAbsent(to, link);
                to.links.putIfAbsent(from, link);
            }
        }
        Node self = nodes.get(text(mesh, "self"));
        if (self != null) {
            growTree(self);
            addRows(self, "", "");
        }
        this.linkCount = links.size();
        this.offlineCount = nodes.size() - rows.size();
    }

    private static void growTree(Node root) {
        Comparator<Node> order = Comparator.comparing((Node node) -> !node.isServer())
                .thenComparing(Node::name)
                .thenComparing(Node::shortKey);
        Deque<Node> queue = new ArrayDeque<>(List.of(root));
        while (!queue.isEmpty()) {
            Node node = queue.removeFirst();
            node.links.keySet().stream()
                    .filter(next -> next != root && next.parent == null)
                    .sorted(order)
                    .forEach(node.children::add);
            node.children.forEach(child -> child.parent = node);
            queue.addAll(node.children);
        }
    }

    private void addRows(Node node, String branch, String indent) {
        rows.add(new Row(node, branch));
        for (Node child : node.children) {
            boolean isLast = child == node.children.getLast();
            addRows(child, indent + (isLast ? "└─ " : "├─ "), indent + (isLast ? "   " : "│  "));
        }
    }

    /** Returns a summary and the tree. If the tree has too many lines, the last line counts the omitted peers. */
    public List<String> lines(int columns, int linesMax) {
        int shown = rows.size() + HEADER_LINES <= linesMax
                ? rows.size()
                : Math.clamp(linesMax - HEADER_LINES - 1, 0, rows.size());
        int columnCount = columns < WIDE_CELLS ? NARROW_COLUMNS : COLUMNS.size();
        Table table = new Table(COLUMNS.subList(0, columnCount));
        rows.subList(0, shown).forEach(row -> table.add(cells(row).subList(0, columnCount)));
        List<String> lines = new ArrayList<>(List.of(summary()));
        lines.addAll(table.lines(columns));
        if (shown < rows.size()) {
            lines.add("and " + Count.number(rows.size() - shown) + " more; --format json lists all");
        }
        return lines;
    }

    private String summary() {
        long servers = rows.stream().filter(row -> row.node().isServer()).count();
        return Count.of(rows.size() - servers, "device") + (servers == 0 ? "" : " and " + Count.of(servers, "server"))
                + " in the mesh, " + Count.of(linkCount, "link")
                + (offlineCount == 0 ? "" : "; " + Count.number(offlineCount) + " more offline");
    }

    private static List<Value> cells(Row row) {
        Node node = row.node();
        Value.Struct link =
                node.parent == null ? Value.Struct.EMPTY : node.links.getOrDefault(node.parent, Value.Struct.EMPTY);
        String others = node.links.keySet().stream()
                .filter(other -> other != node.parent && other.parent != node)
                .map(Node::name)
                .sorted()
                .collect(Collectors.joining(", "));
        return List.of(
                Value.of(row.branch() + node.name() + (node.parent == null ? " (this peer)" : "")),
                Value.of(text(link, "transport")),
                Value.of(routeToServer(node)),
                Value.of(lag(link)),
                Value.of(node.shortKey()),
                Value.of(others));
    }

    private static String routeToServer(Node node) {
        if (!(node.fields.get("serverHops") instanceof Value.Int(long hops))) {
            return "no";
        }
        return hops == 0 ? "" : hops == 1 ? "direct" : hops + " hops";
    }

    /** Describes a link's lag. Only the links of the peer that was asked have one. */
    private static String lag(Value.Struct link) {
        if (link.get("lag") instanceof Value.Struct lag && lag.get("documents") instanceof Value.Int(long documents)) {
            return documents == 0 ? "in sync" : Count.of(documents, "document");
        }
        return "";
    }

    private static List<Value.Struct> structs(Value rows) {
        return rows instanceof Value.Array array
                ? array.elements().stream()
                        .filter(Value.Struct.class::isInstance)
                        .map(Value.Struct.class::cast)
                        .toList()
                : List.of();
    }

    private static String text(Value.Struct fields, String name) {
        return fields.get(name) instanceof Value.Text(String text) ? text : "";
    }
}
