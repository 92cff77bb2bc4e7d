package io.ibid.core.crdt;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.Test;

class AuthorTest {
    private static final byte[] STORE = new byte[16];
    private static final Author AUTHOR = device(1);

    private static Author device(int number) {
        return Author.derive(new byte[] {(byte) number}, STORE, 0);
    }

    @Test
    void every_device_store_and_epoch_has_its_own_author() {
        byte[] otherStore = new byte[16];
        otherStore[15] = 1;
        assertThat(AUTHOR)
                .isEqualTo(device(1))
                .isNotIn(
                        device(2),
                        Author.derive(new byte[] {1}, STORE, 1),
                        Author.derive(new byte[] {1}, otherStore, 0));
        assertThat(AUTHOR.actor(-1).isInitial()).isFalse();
    }

    @Test
    void the_actors_of_all_openings_and_that_of_earlier_releases_are_recognized() {
        assertThat(Author.actorsOf(new byte[] {1}, STORE, 1, 1))
                .accepts(
                        AUTHOR.name(),
                        AUTHOR.actor(0),
                        AUTHOR.actor(-1),
                        AUTHOR.successor().actor(7))
                .rejects(device(2).actor(0), AUTHOR.successor().successor().actor(7));
    }

    @Test
    void an_author_needs_a_successor_until_its_last_event_is_back() {
        VersionVector first = VersionVector.of(AUTHOR.actor(2), 10);
        VersionVector both = first.with(new Dot(20, AUTHOR.actor(1)));
        long last = AUTHOR.lastEvent(both, 3);

        assertThat(last).isEqualTo(20);
        assertThat(AUTHOR.needsSuccessor(VersionVector.EMPTY, last)).isTrue();
        assertThat(AUTHOR.needsSuccessor(first, last)).isTrue();
        assertThat(AUTHOR.needsSuccessor(both, last)).isFalse();
        assertThat(AUTHOR.needsSuccessor(VersionVector.EMPTY, 0)).isFalse();
        assertThat(device(2).lastEvent(both, 1)).isZero();
    }

    @Test
    void a_later_event_of_a_copy_does_not_stand_for_the_openings_own() {
        VersionVector ofCopy = VersionVector.of(AUTHOR.actor(2), 20);
        VersionVector both = ofCopy.with(new Dot(10, AUTHOR.actor(1)));

        assertThat(AUTHOR.needsSuccessor(ofCopy, AUTHOR.lastEvent(both, 1))).isTrue();
    }

    @Test
    void without_a_connector_no_id_of_an_opening_is_special() {
        for (int firstByte = 0; firstByte < 256; firstByte++) {
            int id = firstByte << 24 | 7;
            Actor earlier = new Actor(
                    AUTHOR.name().high(), Author.prefixOf(AUTHOR.name()).low() | id & 0xffff_ffffL);
            VersionVector ofCopy = VersionVector.of(earlier, 20);
            VersionVector both = ofCopy.with(new Dot(10, AUTHOR.actor(1)));
            VersionVector full = ofCopy;
            for (int opening = 1; opening < 128; opening++) {
                full = full.with(new Dot(20 + opening, AUTHOR.actor(opening << 8)));
            }
            Set<Actor> drawn = new HashSet<>();
            for (int opening = 1_000_000; opening < 1_000_128; opening++) {
                drawn.add(AUTHOR.actorFor(full, opening));
            }

            assertThat(AUTHOR.lastEvent(both, 1)).isEqualTo(10);
            assertThat(AUTHOR.lastEvent(both, 2)).isEqualTo(20);
            assertThat(AUTHOR.actorFor(VersionVector.EMPTY, id)).isEqualTo(earlier);
            assertThat(drawn).hasSize(128).contains(earlier);
        }
    }

    @Test
    void a_sole_writer_reuses_its_actors_beyond_128() {
        VersionVector document = afterOpenings(1, 300);
        Set<Actor> drawn = new HashSet<>();
        for (int opening = 1_000; opening < 1_128; opening++) {
            drawn.add(AUTHOR.actorFor(document, opening));
        }

        assertThat(document.size()).isEqualTo(128);
        assertThat(drawn).hasSize(128).allMatch(actor -> document.get(actor) != 0);
        assertThat(device(2).actorFor(document, 5)).isEqualTo(device(2).actor(5));
    }

    @Test
    void a_connector_and_statements_never_share_an_actor() {
        VersionVector document = VersionVector.EMPTY;
        Set<Actor> ofStatements = new HashSet<>();
        Set<Actor> ofConnector = new HashSet<>();
        for (int opening = -200; opening < 200; opening++) {
            Actor statement = AUTHOR.actorFor(document, opening);
            document = document.with(new Dot(document.maxHlc() + 1, statement));
            assertThat(AUTHOR.lastEvent(document, opening)).isEqualTo(document.maxHlc());
            Actor connector = AUTHOR.connector().actorFor(document, opening);
            document = document.with(new Dot(document.maxHlc() + 1, connector));
            assertThat(AUTHOR.lastEvent(document, opening)).isEqualTo(document.maxHlc());
            ofStatements.add(statement);
            ofConnector.add(connector);
        }

        assertThat(document.size()).isBetween(180, 184);
        assertThat(ofConnector).allMatch(AUTHOR::owns).allMatch(Author.actorsOf(new byte[] {1}, STORE, 1, 0));
        assertThat(ofConnector)
                .map(Author::prefixOf)
                .containsOnly(Author.prefixOf(AUTHOR.connector().name()));
        assertThat(ofStatements).map(Author::prefixOf).containsOnly(Author.prefixOf(AUTHOR.name()));
        assertThat(ofStatements).doesNotContainAnyElementsOf(ofConnector);
    }

    @Test
    void an_author_and_its_connector_have_one_last_event() {
        VersionVector ofStatement = VersionVector.of(AUTHOR.actor(1), 10);
        VersionVector both = ofStatement.with(new Dot(20, AUTHOR.connector().actor(1)));
        VersionVector withCopy = ofStatement.with(new Dot(20, AUTHOR.connector().actor(2)));

        assertThat(AUTHOR.needsSuccessor(ofStatement, AUTHOR.lastEvent(both, 1)))
                .isTrue();
        assertThat(AUTHOR.needsSuccessor(both, AUTHOR.lastEvent(both, 1))).isFalse();
        assertThat(AUTHOR.lastEvent(withCopy, 1)).isEqualTo(10);
        assertThat(AUTHOR.lastEvent(withCopy, 3)).isEqualTo(20);
    }

    @Test
    void ten_writers_add_about_forty_actors_each() {
        assertThat(afterOpenings(10, 300).size()).isBetween(400, 410);
    }

    private static VersionVector afterOpenings(int writers, int openings) {
        VersionVector document = VersionVector.EMPTY;
        for (int opening = 0; opening < openings; opening++) {
            for (int writer = 1; writer <= writers; writer++) {
                document = document.with(
                        new Dot(document.maxHlc() + 1, device(writer).actorFor(document, opening)));
            }
        }
        return document;
    }
}
