import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeSet;

import tla2sany.semantic.ExprNode;
import tla2sany.semantic.OpDefNode;
import tlc2.tool.TLCState;
import tlc2.tool.impl.FastTool;
import tlc2.util.Context;
import tlc2.util.FP64;
import tlc2.value.impl.Enumerable;
import tlc2.value.impl.FcnRcdValue;
import tlc2.value.impl.SetEnumValue;
import tlc2.value.impl.Value;
import util.SimpleFilenameToStream;
import util.UniqueString;

/**
 * Evaluates definitions of the module Table with TLC's evaluator. A line of input names one, and
 * then those that give the variables a, b and c their values. The answers go to a file.
 */
public class TlcOperators {
    public static void main(String[] arguments) throws Exception {
        FP64.Init();
        FastTool tool = new FastTool("Table", "Table", new SimpleFilenameToStream("."));
        Map<String, ExprNode> bodies = new HashMap<>();
        for (OpDefNode definition : tool.getSpecProcessor().getRootModule().getOpDefs()) {
            bodies.put(definition.getName().toString(), definition.getBody());
        }
        BufferedReader input = new BufferedReader(new InputStreamReader(System.in));
        try (PrintWriter output = new PrintWriter(arguments[0])) {
            for (String line; (line = input.readLine()) != null; ) {
                String[] names = line.split(" ");
                TLCState state = TLCState.Empty.createEmpty();
                for (int i = 1; i < names.length; i++) {
                    Value operand = evaluate(tool, bodies.get(names[i]), state);
                    state.bind(UniqueString.uniqueStringOf("abc".substring(i - 1, i)), operand);
                }
                try {
                    output.println(spell(evaluate(tool, bodies.get(names[0]), state)));
                } catch (RuntimeException | StackOverflowError error) {
                    output.println();
                }
            }
        }
        System.exit(0);
    }

    /** Evaluates an expression as far as is needed to store its value in a state. */
    static Value evaluate(FastTool tool, ExprNode body, TLCState state) {
        Value value = (Value) tool.eval(body, Context.Empty, state);
        value.deepNormalize();
        value.fingerPrint(0);
        return value;
    }

    /** The same text as that of `spell` in tlc_operators.py. */
    static String spell(Value value) {
        TreeSet<String> parts = new TreeSet<>();
        if (value instanceof Enumerable) {
            for (Value x : ((SetEnumValue) value.toSetEnum()).elems.toArray()) {
                parts.add(spell(x));
            }
            return "{" + String.join(",", parts) + "}";
        }
        if (value.toFcnRcd() instanceof FcnRcdValue function) {
            Value[] keys = function.getDomainAsValues();
            for (int i = 0; i < keys.length; i++) {
                parts.add(spell(keys[i]) + ":" + spell(function.values[i]));
            }
            return "(" + String.join(",", parts) + ")";
        }
        return value.toString();
    }
}
