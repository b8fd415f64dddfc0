namespace Dr.Sources.Volumes.Engines.PostgreSql;

/// <summary>The queries of a <see cref="PostgreSqlDump"/>. Each takes an array of OIDs.</summary>
internal static class DumpStatements
{
    /// <summary>
    /// For a partition whose parent is not dumped: the statement that detaches it, a condition, and the statement that attaches it again.
    /// pg_dump would attach it first, and then fail on the indexes that it has got from its parent.
    /// </summary>
    public const string Partitions = """
        SELECT format('ALTER TABLE %s DETACH PARTITION %s', inhparent::regclass, oid::regclass),
          format('to_regclass(%L) IS NOT NULL', inhparent::regclass),
          format('ALTER TABLE %s ATTACH PARTITION %s %s;', inhparent::regclass, oid::regclass, pg_get_expr(relpartbound, oid))
        FROM pg_class JOIN pg_inherits ON inhrelid = oid
        WHERE relispartition AND oid = ANY (CAST($1 AS oid[])) AND inhparent <> ALL (CAST($1 AS oid[]))
        """;

    /// <summary>The descriptions of the foreign keys to a parent that is not dumped. Dropping one partition removes such a key whole.</summary>
    public const string KeysToParents = """
        SELECT DISTINCT pg_describe_object(tableoid, oid, 0)
        FROM pg_constraint, unnest(CAST($1 AS oid[])) AS member, pg_partition_ancestors(member) AS parent
        WHERE contype = 'f' AND conparentid = 0 AND confrelid = parent AND confrelid <> ALL (CAST($1 AS oid[]))
        """;

    /// <summary>They are printed as a <see cref="TableDependent"/> instead.</summary>
    public const string DropForeignKeys = """
        SELECT format('ALTER TABLE %s DROP CONSTRAINT %I', conrelid::regclass, conname)
        FROM pg_constraint WHERE contype = 'f' AND conparentid = 0 AND conrelid = ANY (CAST($1 AS oid[]))
        """;

    /// <summary>For relations and their sequences: revokes what the default privileges of the target have added.</summary>
    public const string RevokeOthers = """
        SELECT format('DO %L;', format($body$
          DECLARE extra record;
          BEGIN
            FOR extra IN
              SELECT privilege_type, role FROM pg_class, aclexplode(relacl),
                concat(CASE WHEN grantee = 0 THEN 'PUBLIC' ELSE grantee::regrole::text END) AS role
              WHERE oid = %1$L::regclass AND grantee <> relowner AND privilege_type || role <> ALL (%2$L::text[])
            LOOP
              EXECUTE concat('REVOKE ', extra.privilege_type, ' ON ', %1$L, ' FROM ', extra.role);
            END LOOP;
          END$body$, oid::regclass,
          ARRAY(SELECT privilege_type || CASE WHEN grantee = 0 THEN 'PUBLIC' ELSE grantee::regrole::text END FROM aclexplode(relacl))))
        FROM pg_class
        WHERE oid = ANY (CAST($1 AS oid[])) OR (relkind = 'S' AND oid IN (
          SELECT objid FROM pg_depend
          WHERE classid = 'pg_class'::regclass AND refclassid = 'pg_class'::regclass AND refobjid = ANY (CAST($1 AS oid[]))))
        """;
}
