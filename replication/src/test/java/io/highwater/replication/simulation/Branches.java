package io.highwater.replication.simulation;

import com.sun.source.tree.AssertTree;
import com.sun.source.tree.BinaryTree;
import com.sun.source.tree.BlockTree;
import com.sun.source.tree.CaseTree;
import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.ConditionalExpressionTree;
import com.sun.source.tree.ExpressionTree;
import com.sun.source.tree.IfTree;
import com.sun.source.tree.MethodTree;
import com.sun.source.tree.ParenthesizedTree;
import com.sun.source.tree.StatementTree;
import com.sun.source.tree.ThrowTree;
import com.sun.source.tree.Tree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.SourcePositions;
import com.sun.source.util.TreeScanner;
import com.sun.source.util.Trees;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Finds every condition and case in the source of some classes, and adds calls of {@link ReachedBranches} to that
 * source. Branches that only throw an exception, and assertions, are left out: they should never be reached.
 */
final class Branches {
    private static final String CALL = ReachedBranches.class.getName();

    /** Class, line, method and text of each branch; a condition has two branches. */
    private final List<String> names = new ArrayList<>();

    /** Changed source by the simple name of its class. */
    private final Map<String, String> probed = new TreeMap<>();

    Branches(String... classes) {
        for (String name : classes) {
            probed.put(name, new Probing(name).run());
        }
    }

    List<String> names() {
        return names;
    }

    ChangedClasses classes() {
        return new ChangedClasses(probed);
    }

    private final class Probing extends TreeScanner<Void, Void> {
        private final String className;
        private final String source;
        private final CompilationUnitTree unit;
        private final SourcePositions positions;

        /** Text to insert, by its position in the source. */
        private final TreeMap<Long, String> inserted = new TreeMap<>();

        private String method = "";

        Probing(String className) {
            this.className = className;
            this.source = ChangedClasses.source(className);
            JavacTask task = ChangedClasses.parser(className, source);
            try {
                this.unit = task.parse().iterator().next();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            this.positions = Trees.instance(task).getSourcePositions();
        }

        String run() {
            scan(unit, null);
            StringBuilder text = new StringBuilder(source);
            inserted.descendingMap().forEach((at, what) -> text.insert(at.intValue(), what));
            return text.toString();
        }

        @Override
        public Void visitMethod(MethodTree tree, Void unused) {
            method = tree.getName().toString();
            return super.visitMethod(tree, null);
        }

        @Override
        public Void visitIf(IfTree tree, Void unused) {
            if (isThrow(tree.getThenStatement())) {
                return null;
            }
            probe(tree.getCondition());
            return super.visitIf(tree, null);
        }

        @Override
        public Void visitConditionalExpression(ConditionalExpressionTree tree, Void unused) {
            probe(tree.getCondition());
            return super.visitConditionalExpression(tree, null);
        }

        @Override
        public Void visitBinary(BinaryTree tree, Void unused) {
            if (isLogical(tree)) {
                probe(tree.getLeftOperand());
                probe(tree.getRightOperand());
            }
            return super.visitBinary(tree, null);
        }

        @Override
        public Void visitCase(CaseTree tree, Void unused) {
            Tree body = tree.getBody();
            int branch = names.size();
            names.add(name(tree, "case " + tree.getExpressions()));
            if (body instanceof BlockTree) {
                insert(start(body) + 1, CALL + ".at(" + branch + ", null);");
            } else {
                insert(start(body), CALL + ".at(" + branch + ", ");
                insert(end(body), ")");
            }
            return super.visitCase(tree, null);
        }

        @Override
        public Void visitAssert(AssertTree tree, Void unused) {
            return null;
        }

        private void probe(ExpressionTree condition) {
            ExpressionTree bare = condition;
            while (bare instanceof ParenthesizedTree) {
                bare = ((ParenthesizedTree) bare).getExpression();
            }
            if (isLogical(bare)) {
                return; // its operands are conditions of their own
            }
            int branch = names.size();
            names.add(name(bare, bare + " is true"));
            names.add(name(bare, bare + " is false"));
            insert(start(bare), CALL + ".on(" + branch + ", ");
            insert(end(bare), ")");
        }

        private void insert(long at, String what) {
            inserted.merge(at, what, String::concat);
        }

        private String name(Tree tree, String what) {
            return className + ":" + unit.getLineMap().getLineNumber(start(tree)) + " " + method + ": " + what;
        }

        private long start(Tree tree) {
            return positions.getStartPosition(unit, tree);
        }

        private long end(Tree tree) {
            return positions.getEndPosition(unit, tree);
        }
    }

    private static boolean isLogical(Tree tree) {
        return tree.getKind() == Tree.Kind.CONDITIONAL_AND || tree.getKind() == Tree.Kind.CONDITIONAL_OR;
    }

    private static boolean isThrow(StatementTree statement) {
        return statement instanceof BlockTree block && block.getStatements().get(0) instanceof ThrowTree;
    }
}
