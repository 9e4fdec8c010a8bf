import java.io.BufferedReader;
import java.io.File;
import java.io.InputStreamReader;
import java.lang.reflect.Field;

import tlc2.TLC;
import tlc2.TLCGlobals;
import tlc2.output.EC;
import tlc2.output.MP;
import tlc2.tool.liveness.LiveWorker;
import tlc2.value.impl.ModelValue;
import util.InternTable;
import util.SimpleFilenameToStream;
import util.ToolIO;
import util.UniqueString;

/** Runs TLC on one module for each line of input, and so saves the start of a JVM for each. */
public class TlcBatch {
    public static void main(String[] arguments) throws Exception {
        BufferedReader input = new BufferedReader(new InputStreamReader(System.in));
        for (String line; (line = input.readLine()) != null; ) {
            System.out.println("\nTLC-EXIT " + check(new File(line), arguments[0]));
            resetStaticState();
        }
        System.exit(0);
    }

    static int check(File module, String scratch) {
        ToolIO.setUserDir(module.getParent());
        TLC tlc = new TLC();
        String[] options = {
            "-workers", "1", "-fp", "0", "-noGenerateSpecTE", "-metadir", scratch, module.getPath()
        };
        if (!tlc.handleParameters(options)) {
            return 255;
        }
        tlc.setResolver(new SimpleFilenameToStream(module.getParent()));
        return EC.ExitStatus.errorConstantToExitStatus(tlc.process());
    }

    /** TLC keeps the slots of variables and definitions in its global table of strings. */
    static void resetStaticState() throws Exception {
        Object table = field(InternTable.class, "table").get(UniqueString.internTbl);
        for (UniqueString name : (UniqueString[]) table) {
            if (name != null) {
                name.setLoc(-1);
            }
        }
        field(LiveWorker.class, "errFoundByThread").setInt(null, -1);
        field(MP.class, "instance").set(null, newMessagePrinter());
        ModelValue.init();
        TLCGlobals.mainChecker = null;
        ToolIO.reset();
    }

    static Object newMessagePrinter() throws Exception {
        var constructor = MP.class.getDeclaredConstructor();
        constructor.setAccessible(true);
        return constructor.newInstance();
    }

    static Field field(Class<?> owner, String name) throws Exception {
        Field field = owner.getDeclaredField(name);
        field.setAccessible(true);
        return field;
    }
}
