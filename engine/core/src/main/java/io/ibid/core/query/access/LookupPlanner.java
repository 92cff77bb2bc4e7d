package io.ibid.core.query.access;

import io.ibid.core.query.data.IndexShape;
import io.ibid.core.query.data.Source;
import io.ibid.core.query.data.Span;
import io.ibid.core.query.plan.Lookups;
import io.ibid.core.query.plan.Lookups.Estimate;
import io.ibid.core.query.plan.Lookups.Kind;
import io.ibid.core.query.plan.Lookups.Node;
import io.ibid.core.search.SearchQuery;
import io.ibid.core.search.Spelling;
import io.ibid.core.value.Value;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Translates a search query or array elements to lookups in an index. It leaves to the test of the documents what the
 * index cannot decide, such as the order of a phrase's words, or what would cost more than that test. Used once.
 */
public final class LookupPlanner {
    /** Testing a document's words costs about as much as reading and sorting this many entries of a prefix. */
    static final double ENTRIES_PER_DOCUMENT = 10;

    /** The rarest words of a phrase leave few candidates, and further ones would only hold cursors open. */
    private static final int PHRASE_WORDS_MAX = 4;

    /** Each element holds a cursor open, and is compared for each candidate. */
    private static final int ELEMENTS_MAX = 64;

    private final IndexShape index;
    private final Source source;
    private final double documents;
    private final Map<Span, Node> leaves = new LinkedHashMap<>();
    private final List<int[]> ranked = new ArrayList<>();

    private LookupPlanner(IndexShape index, Source source) {
        this.index = index;
        this.source = source;
        documents = Math.max(1, source.estimate(index.collection()));
    }

    /** Returns false if a search wants more elements than one scan may read. */
    static boolean canPlan(Value wanted) {
        return !(wanted instanceof Value.Array array) || array.elements().size() <= ELEMENTS_MAX;
    }

    /** @param wanted the query for a full-text index, or the array of alternative elements for an array index */
    public static Lookups plan(IndexShape index, Value wanted, Source source) {
        LookupPlanner planner = new LookupPlanner(index, source);
        boolean warns = false;
        Node root;
        if (index.kind() == IndexShape.Kind.ARRAY) {
            List<Node> elements = new ArrayList<>();
            if (wanted instanceof Value.Array array) {
                array.elements().forEach(element -> elements.add(planner.leaf(Span.of(element))));
            }
            root = inexact(or(elements)); // the entry of a long element has only its beginning
        } else {
            SearchQuery query = SearchQuery.parse(wanted instanceof Value.Text text ? text.value() : "");
            warns = !query.warnings().isEmpty() || !(wanted instanceof Value.Text);
            root = planner.node(query.root());
        }
        return new Lookups(new ArrayList<>(planner.leaves.keySet()), root, planner.ranked, warns);
    }

    private Node node(SearchQuery.Node query) {
        return switch (query) {
            case SearchQuery.Term term -> term(term);
            case SearchQuery.And and -> and(nodes(and.operands()), Integer.MAX_VALUE);
            case SearchQuery.Or or -> or(nodes(or.operands()));
            case SearchQuery.Not not -> except(node(not.wanted()), node(not.unwanted()));
        };
    }

    private List<Node> nodes(List<SearchQuery.Node> queries) {
        List<Node> nodes = new ArrayList<>();
        queries.forEach(query -> nodes.add(node(query)));
        return nodes;
    }

    /** A document with the term has, for each of the term's words, a spelling that covers it. */
    private Node term(SearchQuery.Term term) {
        if (term.words() > 1) {
            List<Node> words = new ArrayList<>();
            for (int word = 0; word < term.words(); word++) {
                words.add(or(spellings(term, word)));
            }
            return inexact(and(words, PHRASE_WORDS_MAX));
        }
        List<Node> spellings = spellings(term, 0);
        if (term.ranked()) {
            int[] spans = new int[spellings.size()];
            for (int i = 0; i < spans.length; i++) {
                spans[i] = spellings.get(i).span();
            }
            ranked.add(spans);
        }
        return or(spellings);
    }

    private List<Node> spellings(SearchQuery.Term term, int word) {
        List<Node> nodes = new ArrayList<>();
        for (Spelling spelling : term.spellings()) {
            if (spelling.from() <= word && word < spelling.to()) {
                String low = new String(spelling.low(), StandardCharsets.UTF_8);
                nodes.add(leaf(
                        spelling.prefix()
                                ? Span.prefixes(low, new String(spelling.high(), StandardCharsets.UTF_8))
                                : Span.of(Value.of(low))));
            }
        }
        return nodes;
    }

    private Node leaf(Span span) {
        Node leaf = leaves.get(span);
        if (leaf == null) {
            double entries = source.estimate(index, span);
            Estimate estimate =
                    new Estimate(entries, Lookups.isPrefix(span) ? entries : 0, Math.min(1, entries / documents));
            leaf = new Node(Kind.SPAN, leaves.size(), List.of(), true, estimate);
            leaves.put(span, leaf);
        }
        return leaf;
    }

    private static Node and(List<Node> operands, int keptMax) {
        operands.sort(Comparator.comparingDouble(operand -> operand.estimate().entries()));
        Node rarest = operands.getFirst();
        List<Node> kept = new ArrayList<>();
        boolean exact = true;
        double sorted = 0;
        double share = 1;
        for (Node operand : operands) {
            boolean isKept = kept.isEmpty() || (kept.size() < keptMax && isWorthReading(operand, rarest));
            if (isKept) {
                kept.add(operand);
                sorted += operand.estimate().sorted();
            }
            exact &= isKept && operand.exact();
            share *= operand.estimate().share();
        }
        return new Node(Kind.AND, 0, kept, exact, new Estimate(rarest.estimate().entries(), sorted, share));
    }

    private static Node or(List<Node> operands) {
        if (operands.size() == 1) {
            return operands.getFirst();
        }
        boolean exact = true;
        double entries = 0;
        double sorted = 0;
        double share = 0;
        for (Node operand : operands) {
            exact &= operand.exact();
            entries += operand.estimate().entries();
            sorted += operand.estimate().sorted();
            share += operand.estimate().share();
        }
        return new Node(Kind.OR, 0, operands, exact, new Estimate(entries, sorted, Math.min(1, share)));
    }

    private static Node except(Node wanted, Node unwanted) {
        if (!unwanted.exact() || !isWorthReading(unwanted, wanted)) {
            return inexact(wanted);
        }
        Estimate all = wanted.estimate();
        Estimate estimate =
                new Estimate(all.entries(), all.sorted() + unwanted.estimate().sorted(), all.share());
        return new Node(Kind.EXCEPT, 0, List.of(wanted, unwanted), wanted.exact(), estimate);
    }

    /** Returns whether sorting an operand's prefixes is cheaper than testing the documents of the candidates. */
    private static boolean isWorthReading(Node operand, Node candidates) {
        return operand.estimate().sorted() <= candidates.estimate().entries() * ENTRIES_PER_DOCUMENT;
    }

    private static Node inexact(Node node) {
        return new Node(node.kind(), node.span(), node.operands(), false, node.estimate());
    }
}
