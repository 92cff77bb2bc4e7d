package io.ibid.postgres.model;

import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.postgres.model.WriteOracle.Row;
import io.ibid.postgres.model.WriteOracle.Validity;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Parents with a sequence key, whose next value the devices guess, and their children. Each invoice has a customer of
 * its own, and each line names the customer that its author has seen on the invoice.
 */
final class InvoiceWorkload implements ModelWorkload {
    static final String SQL = """
            CREATE TABLE invoices (id serial PRIMARY KEY, customer text NOT NULL);
            CREATE TABLE lines (id int PRIMARY KEY, invoice int NOT NULL REFERENCES invoices, customer text NOT NULL);
            """;

    static final String ROWS = "INSERT INTO invoices (customer) VALUES ('first');";

    private static final int SAFE_KEYS = 2_000_000_000;

    private final ModelWorld world;
    private final ModelSchema schema;
    private final boolean guessesKeys;

    /** The invoices of devices, by their customers. */
    private final Map<Value, Row> invoices = new LinkedHashMap<>();

    /** @param guessesKeys false if the devices choose keys far above the sequence */
    InvoiceWorkload(ModelWorld world, boolean guessesKeys) {
        this.guessesKeys = guessesKeys;
        this.world = world;
        this.schema = world.schema();
    }

    @Override
    public void writeOn(ModelDevice device) {
        Row invoice = Row.of("invoices", device.store().documents("invoices").getLast());
        if (world.oneIn(2)) {
            invoice = new Row("invoices", guessesKeys ? invoice.id() + 1 : SAFE_KEYS + schema.fresh());
            Value customer = schema.freshText();
            device.insert(invoice, Validity.DEPENDS, Map.of(schema.customer, customer));
            invoices.put(customer, invoice);
        }
        Value customer = device.document(invoice).get("customer");
        if (customer instanceof Value.Text && !world.oneIn(4)) {
            device.insert(
                    new Row("lines", schema.fresh()),
                    invoice.id() == 1 ? Validity.VALID : Validity.DEPENDS,
                    Map.of(schema.invoice, Value.of(invoice.id()), schema.customer, customer));
        }
    }

    @Override
    public void writeInBackend() throws SQLException {
        world.transact(
                "INSERT INTO invoices (customer) VALUES ('b" + schema.fresh() + "') RETURNING id",
                ids -> world.oracle()
                        .onBackendWrite(new Row("invoices", Integer.parseInt(ids.getFirst())), schema.customer));
    }

    @Override
    public List<String> harm(ModelOutcome outcome) {
        List<String> found = new ArrayList<>();
        outcome.rows().forEach((row, fields) -> {
            if (row.table().equals("lines") && fields.get("invoice") instanceof Value.Int(long id)) {
                Value.Struct parent = outcome.rows().get(new Row("invoices", (int) id));
                if (!parent.get("customer").equals(fields.get("customer"))) {
                    found.add(
                            "the line " + Json.write(fields) + " is under a stranger's invoice " + Json.write(parent));
                }
            }
        });
        return found;
    }

    /** Two inserts of one key mean two rows, so the later one does not explain the absence of the earlier one. */
    @Override
    public List<String> losses(ModelOutcome outcome) {
        List<String> found = new ArrayList<>();
        invoices.forEach((customer, row) -> {
            if (!schema.customer.valuesIn(outcome.rows().get(row)).contains(customer)
                    && outcome.listed(row, "values", schema.customer).noneMatch(customer::equals)) {
                found.add(
                        row + " of " + Json.write(customer) + " is neither a row nor listed; " + outcome.describe(row));
            }
        });
        return found;
    }
}
