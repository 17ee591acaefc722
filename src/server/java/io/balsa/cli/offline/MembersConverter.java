package io.balsa.cli.offline;

import io.balsa.config.PeerList;
import io.balsa.model.Configuration;
import io.balsa.model.NodeId;
import io.balsa.model.PeerAddress;
import java.util.SortedMap;
import java.util.TreeMap;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Parses a list of members: {@code n1=127.0.0.1:7051,n2=…}, or with whole addresses. */
final class MembersConverter implements ITypeConverter<Configuration> {
    @Override
    public Configuration convert(String typed) {
        SortedMap<NodeId, String> members = new TreeMap<>();
        PeerList list = new PeerList();
        for (String member : typed.split(",", -1)) {
            int equals = member.indexOf('=');
            String name = member.substring(0, Math.max(0, equals)).strip();
            String address = PeerAddress.expand(member.substring(equals + 1).strip());
            if (equals < 0 || !PeerAddress.isFull(address)) {
                throw new TypeConversionException("'" + member + "' is not of the form ID=" + PeerAddress.FORM);
            }
            list.add(name, address).ifPresent(why -> {
                throw new TypeConversionException("'" + member + "' " + why);
            });
            members.put(NodeId.of(name), address);
        }
        return Configuration.of(members);
    }
}
