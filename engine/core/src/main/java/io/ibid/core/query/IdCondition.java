package io.ibid.core.query;

import java.util.List;

/** A condition whose documents may be found by their ids. */
@FunctionalInterface
public interface IdCondition {

    /** Returns alternative lists of criteria on the id. A matching document meets one criterion of each list. */
    List<List<Criterion>> idCriteria();
}
