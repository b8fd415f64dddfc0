namespace Dr.Sources.Volumes.Engines.PostgreSql;

/// <summary>A foreign key of a table, or an object that <c>DROP TABLE … CASCADE</c> removes and <c>pg_dump --table</c> leaves out.</summary>
/// <param name="Id">Its OID.</param>
/// <param name="View">Its name if it is a view; otherwise empty.</param>
/// <param name="IsMissing">A condition in SQL: the target lacks it, and has what it needs. Empty if Dr cannot create it.</param>
/// <param name="Statement">Creates it, unless it is a view.</param>
/// <remarks>Each character of its texts is one byte of the dump.</remarks>
internal sealed record TableDependent(string Id, string Description, string View, string IsMissing, string Statement)
{
    // A view has its query in a rule. What belongs to a dumped object, such as an index, is dumped with that.
    private const string Lost = """
        WITH RECURSIVE lost(class, id, part, depth) AS (
          SELECT 'pg_class'::regclass::oid, unnest(members), 0, 0 FROM given
          UNION
          SELECT CASE WHEN r.oid IS NULL THEN d.classid ELSE 'pg_class'::regclass::oid END, coalesce(r.ev_class, d.objid), d.objsubid, depth + 1
          FROM lost JOIN pg_depend d ON d.refclassid = class AND d.refobjid = id AND part IN (0, d.refobjsubid)
            LEFT JOIN pg_rewrite r ON d.classid = 'pg_rewrite'::regclass AND r.oid = d.objid AND r.rulename = '_RETURN'
          WHERE r.ev_class IS DISTINCT FROM id AND depth < 100),
        given(members) AS (SELECT CAST($1 AS oid[])),
        separate AS (
          SELECT class, id, part, max(depth) AS depth FROM lost
          WHERE NOT EXISTS (SELECT FROM given WHERE class = 'pg_class'::regclass AND id = ANY (members))
            AND (class IN ('pg_publication_rel'::regclass, 'pg_statistic_ext'::regclass)
              OR (class = 'pg_constraint'::regclass AND id IN (SELECT oid FROM pg_constraint WHERE contype = 'f' AND conparentid = 0))
              OR NOT EXISTS (
              SELECT FROM pg_depend d JOIN lost owner ON d.refclassid = owner.class AND d.refobjid = owner.id AND owner.part = 0
              WHERE d.classid = lost.class AND d.objid = lost.id AND d.deptype <> 'n'))
          GROUP BY class, id, part)
        """;

    private const string MissingView = """
        (SELECT format('to_regclass(%L) IS NULL', v.oid::regclass)
            || string_agg(DISTINCT CASE d.refclassid
              WHEN 'pg_class'::regclass THEN format(' AND to_regclass(%L) IS NOT NULL', d.refobjid::regclass)
              WHEN 'pg_proc'::regclass THEN format(' AND to_regprocedure(%L) IS NOT NULL', d.refobjid::regprocedure)
              WHEN 'pg_type'::regclass THEN format(' AND to_regtype(%L) IS NOT NULL', d.refobjid::regtype) END, '')
          FROM pg_rewrite r JOIN pg_depend d ON d.classid = 'pg_rewrite'::regclass AND d.objid = r.oid
          WHERE r.ev_class = v.oid AND d.refobjid <> v.oid)
        """;

    private const string MissingKey = """
        format('to_regclass(%1$L) IS NOT NULL AND to_regclass(%3$L) IS NOT NULL AND NOT EXISTS (SELECT FROM pg_constraint WHERE conrelid = to_regclass(%1$L) AND conname = %2$L)',
          k.conrelid::regclass, k.conname, k.confrelid::regclass)
        """;

    // Rows that have changed while the key was gone must not prevent the table from loading. A partitioned table takes no invalid key.
    private const string AddKey = """
        format('DO %L;', format(
          'BEGIN EXECUTE %1$L; EXCEPTION WHEN foreign_key_violation THEN %2$s RAISE WARNING USING MESSAGE = %3$L; END',
          concat(adding, commenting), CASE WHEN relkind <> 'p' THEN format('EXECUTE %L;', concat(adding, ' NOT VALID', commenting)) END,
          format('rows of %s violate %I, so it is %s', k.conrelid::regclass, k.conname,
            CASE WHEN relkind <> 'p' THEN 'NOT VALID' ELSE 'NOT ADDED; correct them, and run: ' || adding END)))
        """;

    private const string MissingStatistics = """
        format('NOT EXISTS (SELECT FROM pg_statistic_ext WHERE stxname = %L AND stxnamespace = to_regnamespace(%L))',
          s.stxname, s.stxnamespace::regnamespace)
        """;

    // The column stxstattarget came with PostgreSQL 13.
    private const string AddStatistics = """
        (SELECT concat(pg_get_statisticsobjdef(s.oid), '; ALTER STATISTICS ', name, ' OWNER TO ', s.stxowner::regrole,
            '; ALTER STATISTICS ' || name || ' SET STATISTICS ' || nullif(to_jsonb(s) ->> 'stxstattarget', '-1'),
            '; COMMENT ON STATISTICS ' || name || ' IS ' || quote_literal(obj_description(s.oid, 'pg_statistic_ext')), ';')
          FROM concat(s.stxnamespace::regnamespace, '.', quote_ident(s.stxname)) AS name)
        """;

    private const string Query = $"""
        {Lost}
        SELECT id, pg_describe_object(class, id, part), v.oid::regclass::text,
          CASE WHEN v.oid IS NOT NULL THEN {MissingView} WHEN k.oid IS NOT NULL THEN {MissingKey} WHEN s.oid IS NOT NULL THEN {MissingStatistics} END,
          CASE WHEN k.oid IS NOT NULL THEN (SELECT {AddKey} FROM pg_class WHERE oid = k.conrelid) WHEN s.oid IS NOT NULL THEN {AddStatistics} END
        FROM separate
          LEFT JOIN pg_class v ON class = 'pg_class'::regclass AND v.oid = id AND part = 0 AND v.relkind IN ('v', 'm')
          LEFT JOIN pg_constraint k ON class = 'pg_constraint'::regclass AND k.oid = id AND k.contype = 'f'
          LEFT JOIN pg_statistic_ext s ON class = 'pg_statistic_ext'::regclass AND s.oid = id,
          LATERAL (SELECT 'ALTER TABLE ' || k.conrelid::regclass || ' ADD CONSTRAINT ' || quote_ident(k.conname) || ' '
            || pg_get_constraintdef(k.oid) AS adding,
            '; COMMENT ON CONSTRAINT ' || quote_ident(k.conname) || ' ON ' || k.conrelid::regclass || ' IS '
            || quote_literal(obj_description(k.oid, 'pg_constraint')) AS commenting) AS key
        ORDER BY depth, id
        """;

    /// <param name="tables">An array with the OIDs of a table and of its partitions.</param>
    /// <returns>Each after those that it needs.</returns>
    public static async Task<List<TableDependent>> ListAsync(
        CheckSession session,
        string tables,
        CancellationToken cancellationToken
    )
    {
        var rows = await session.QueryAsync(Query, [tables], cancellationToken);
        return rows.ConvertAll(row => new TableDependent(row[0], row[1], row[2], row[3], row[4]));
    }
}
