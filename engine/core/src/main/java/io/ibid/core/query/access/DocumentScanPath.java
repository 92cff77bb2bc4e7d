package io.ibid.core.query.access;

import io.ibid.core.query.data.IndexShape;
import io.ibid.core.query.data.Source;
import io.ibid.core.query.data.Span;
import io.ibid.core.query.plan.Plan;
import io.ibid.core.query.plan.Restriction;
import io.ibid.core.query.plan.Term;
import io.ibid.core.threshold.QueryThreshold;
import java.util.List;

/**
 * The access path without an index: a scan of all documents, or of those whose ids the conditions allow, forwards or
 * backwards. Documents are stored in id order, so they act as a free index on the id. Stateless.
 */
public final class DocumentScanPath {

    private DocumentScanPath() {}

    /** Returns the shape of a term's documents as an index on the id. */
    public static IndexShape ids(Term term) {
        return new IndexShape(term.collection(), "", List.of(new IndexShape.Key(Term.ID, false)), true);
    }

    /**
     * Returns the scan of a term as an option.
     *
     * @param byId the direction in which the ids come in the requested order
     * @param priced whether there are other options to compare the cost with
     */
    static AccessChooser.Option of(
            AccessChooser chooser, Access access, Source source, IndexOrder byId, boolean priced) {
        List<Restriction> restrictions = chooser.restrictions();
        List<Span> spans = Plan.Scan.ALL_IDS;
        boolean[] covered = new boolean[restrictions.size()];
        double documents = priced ? chooser.total() : Double.NaN;
        boolean reverse = byId == IndexOrder.REVERSE;
        if (access.narrowsIds()) {
            IndexShape ids = ids(access.term());
            IndexSpans narrowed = AccessChooser.isConstant(ids, restrictions) ? chooser.spans(ids, restrictions) : null;
            if (narrowed != null && narrowed.keys() > 0) {
                spans = narrowed.inDirection(reverse);
                covered = narrowed.covered();
                documents = documents(source, access.term(), spans);
            }
        }
        boolean whole = spans.equals(Plan.Scan.ALL_IDS);
        Plan scan = whole && !reverse
                ? access.base()
                : new Plan.Scan(access.term(), access.index(), spans, reverse, documents);
        boolean ordered = byId != IndexOrder.NONE;
        double cost = (whole ? AccessChooser.SCAN_START : 0)
                + chooser.cost(documents, spans.size(), AccessChooser.SCANNED_DOCUMENT, covered, ordered);
        return new AccessChooser.Option(scan, covered, documents, ordered, priced ? cost : Double.POSITIVE_INFINITY);
    }

    /**
     * Returns a lower bound of the scan's cost: that of reading all documents, or only the fixed cost if a condition
     * restricts the id.
     */
    static double leastCost(AccessChooser chooser, Access access, IndexOrder byId) {
        boolean[] none = new boolean[chooser.restrictions().size()];
        return AccessChooser.SCAN_START
                + (access.narrowsIds()
                        ? 0
                        : chooser.cost(
                                chooser.total(), 1, AccessChooser.SCANNED_DOCUMENT, none, byId != IndexOrder.NONE));
    }

    private static double documents(Source source, Term term, List<Span> spans) {
        List<Span> asked = spans.subList(0, QueryThreshold.ESTIMATED_INDEX_SPANS.cap(spans.size()));
        double documents = 0;
        for (Span span : asked) {
            documents += source.estimate(term.collection(), span);
        }
        return documents * spans.size() / Math.max(1, asked.size());
    }
}
