SET statement_timeout = 0;
SET lock_timeout = 0;
SET idle_in_transaction_session_timeout = 0;
SET client_encoding = 'UTF8';
SET standard_conforming_strings = on;
SELECT pg_catalog.set_config('search_path', '', false);
SET check_function_bodies = false;
SET xmloption = content;
SET client_min_messages = warning;
SET row_security = off;
CREATE SCHEMA ibid;
SET default_tablespace = '';
SET default_table_access_method = heap;
CREATE TABLE ibid.ledger (
    connector text NOT NULL,
    key uuid NOT NULL,
    hlc bigint NOT NULL,
    epoch bigint NOT NULL,
    total bigint NOT NULL,
    expires date
);
CREATE TABLE ibid.positions (
    connector text NOT NULL,
    generation text NOT NULL,
    sequence bigint NOT NULL,
    seen_at timestamp with time zone DEFAULT now() NOT NULL
);
CREATE TABLE ibid.rejections (
    connector text NOT NULL,
    generation text NOT NULL,
    sequence bigint NOT NULL,
    collection text NOT NULL,
    id text NOT NULL,
    sql_state text NOT NULL,
    constraint_name text,
    message text NOT NULL,
    rejected_at timestamp with time zone DEFAULT now() NOT NULL
);
CREATE TABLE public.orders (
    id integer NOT NULL,
    shop text,
    item integer
);
ALTER TABLE ONLY public.orders REPLICA IDENTITY FULL;
CREATE TABLE public.stock (
    id integer NOT NULL,
    shelf integer NOT NULL,
    price integer,
    cost integer,
    CONSTRAINT cheap CHECK ((price < 100))
);
ALTER TABLE ONLY public.stock REPLICA IDENTITY FULL;
COPY ibid.ledger (connector, key, hlc, epoch, total, expires) FROM stdin;
ibid_shop_184ebe5c	57775b59-1a99-3b82-a369-0baba337b5a1	9223372036854775807	0	0	\N
ibid_shop_184ebe5c	a8794ab4-9251-39e4-b59d-9c2537949e11	117909255244021760	0	-1	2027-04-05
ibid_shop_184ebe5c	850e599c-8de4-3f9e-bb8e-6cda89d5912a	2	0	-2883352048530672930	2027-04-05
ibid_shop_184ebe5c	fbef53fe-b3c1-37b8-be6f-fd05f6d0ac8c	117909255717453824	0	0	2027-04-05
ibid_shop_184ebe5c	3407a185-3352-3b2d-9caf-aa6dee3cf801	22338752	0	0	\N
\.
COPY ibid.positions (connector, generation, sequence, seen_at) FROM stdin;
ibid_shop_184ebe5c	3b042cd9-e7f3-420e-a2df-b8478f7f8b7b	12	2027-01-05 12:34:43.576756+00
\.
COPY ibid.rejections (connector, generation, sequence, collection, id, sql_state, constraint_name, message, rejected_at) FROM stdin;
ibid_shop_184ebe5c	3b042cd9-e7f3-420e-a2df-b8478f7f8b7b	2	stock	1	23514	cheap	new row for relation "stock" violates check constraint "cheap"	2027-01-05 12:34:21.575625+00
backup:ibid_shop_184ebe5c	3e1167d4-a56e-3d4c-ba36-8da8c0f08c40	1			backup	\N	AAAAAAAAAAJlMjM1MTRlY2hlYXA+bmV3IHJvdyBmb3IgcmVsYXRpb24gInN0b2NrIiB2aW9sYXRlcyBjaGVjayBjb25zdHJhaW50ICJjaGVhcCJTAAVzdG9jawEEAqNjX2lkAWVwcmljZQNlc2hlbGYJo2NfaWQBZXByaWNlGMhlc2hlbGYJAQVwcmljZQGi5dfmxQAAeE1IuxnzRvQZFf30OA/OfwA=	2027-01-05 12:34:21.575625+00
\.
COPY public.orders (id, shop, item) FROM stdin;
1	north	1
\.
COPY public.stock (id, shelf, price, cost) FROM stdin;
1	9	3	2
\.
ALTER TABLE ONLY ibid.ledger
    ADD CONSTRAINT ledger_pkey PRIMARY KEY (connector, key);
ALTER TABLE ONLY ibid.positions
    ADD CONSTRAINT positions_pkey PRIMARY KEY (connector);
ALTER TABLE ONLY ibid.rejections
    ADD CONSTRAINT rejections_pkey PRIMARY KEY (connector, generation, sequence);
ALTER TABLE ONLY public.orders
    ADD CONSTRAINT orders_pkey PRIMARY KEY (id);
ALTER TABLE ONLY public.stock
    ADD CONSTRAINT stock_pkey PRIMARY KEY (id);
CREATE INDEX ledger_expires ON ibid.ledger USING btree (expires);
ALTER TABLE ONLY public.orders
    ADD CONSTRAINT orders_item_fkey FOREIGN KEY (item) REFERENCES public.stock(id);
CREATE PUBLICATION ibid_shop WITH (publish = 'insert, update, delete, truncate', publish_via_partition_root = true);
ALTER PUBLICATION ibid_shop ADD TABLE ONLY ibid.positions;
ALTER PUBLICATION ibid_shop ADD TABLE ONLY ibid.rejections;
ALTER PUBLICATION ibid_shop ADD TABLE ONLY public.orders;
ALTER PUBLICATION ibid_shop ADD TABLE ONLY public.stock;
